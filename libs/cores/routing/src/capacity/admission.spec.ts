/** `Admission` beside a proxy without limits, on virtual time. */
import { type Flow, type FlowResult, type Load, playLoad } from '../../testing/play-load.js';
import { Admission, FairPool, placesFor, routeName, type Ticket } from '../index.js';

const always = (value: number) => (): number => value;
const step = (before: number, atMs: number, after: number) => (nowMs: number) => (nowMs < atMs ? before : after);
/** From 20 ms to 5 s within `overMs`, and back at 20 s. */
const slowing = (overMs: number) => (nowMs: number) =>
  nowMs > 20_000 ? 20 : 20 + 4980 * Math.min(1, Math.max(0, (nowMs - 3000) / overMs));
const scattered = (meanMs: (nowMs: number) => number) => (nowMs: number, fraction: number) =>
  -Math.log(fraction) * meanMs(nowMs);
const refusals = (load: Load): string[][] => playLoad(load).map(({ refused }) => [...new Set(refused)]);
const median = ({ tookMs }: FlowResult): number => tookMs.toSorted((a, b) => a - b)[tookMs.length >> 1] ?? NaN;
const play = (load: Load, proxy?: 'plain'): FlowResult => playLoad(load, proxy)[0] as FlowResult;

const HUNG: Flow = { service: 'hung', perSecond: always(1500), takesMs: always(Infinity) };

describe('nothing is refused', () => {
  test.each<[string, Flow]>([
    ['1 ms at 3,000 a second', { perSecond: always(3000), takesMs: always(1) }],
    ['5 s at 400 a second, from a cold start', { perSecond: always(400), takesMs: always(5000) }],
    ['scattered times', { perSecond: always(900), takesMs: scattered(always(2000)) }],
    ['a step in the rate', { perSecond: step(10, 4000, 1900), takesMs: always(1000) }],
    [
      'a burst of 2,000 at a member with ten workers',
      { perSecond: (atMs) => (atMs >= 3000 && atMs < 3100 ? 20_000 : 100), takesMs: always(20), workers: 10 },
    ],
    ['a sudden slow dependency', { perSecond: always(700), takesMs: slowing(1) }],
    ['a dependency that slows down gradually', { perSecond: always(700), takesMs: slowing(5000) }],
    [
      'a slow dependency that costs most callers their answer',
      { perSecond: always(300), takesMs: scattered(slowing(5000)), deadlineMs: 2000 },
    ],
    [
      'slow members that hang for a while',
      {
        perSecond: always(100),
        takesMs: (atMs) => (atMs > 5000 && atMs < 12_000 ? Infinity : 1500),
        deadlineMs: 2000,
      },
    ],
    [
      'members with scattered times that hang',
      { perSecond: always(200), takesMs: scattered(step(1000, 9000, Infinity)), deadlineMs: 4000 },
    ],
  ])('at %s', (_, flow) => {
    expect(refusals({ seconds: 22, flows: [flow] })).toEqual([[]]);
  });

  test('while no member can be reached', () => {
    const admission = new Admission({ requests: new FairPool(100) });
    for (let nowMs = 0; nowMs < 5000; nowMs++) {
      const ticket = admission.admit('shop', 'GET /', nowMs);
      if (typeof ticket === 'string') throw new Error(ticket);
      if (nowMs < 1000) ticket.answered(nowMs + nowMs / 10);
      ticket.end(nowMs + 100);
    }
    expect(admission.admit('shop', 'GET /', 5000)).not.toBe('overloaded');
  });
});

test('a dependency that grows too slow for every caller costs no more answers than behind a plain proxy', () => {
  const load = { seconds: 30, flows: [{ perSecond: always(400), takesMs: slowing(5000), deadlineMs: 2000 }] };
  expect(play(load).tookMs.length).toBeGreaterThan(0.99 * play(load, 'plain').tookMs.length);
});

describe('trouble is contained', () => {
  test('a hung service costs nothing to one that later opens 2,000 requests', () => {
    const healthy = { perSecond: step(50, 8000, 1000), takesMs: always(2000) };
    expect(refusals({ seconds: 14, flows: [HUNG, healthy] })).toEqual([['hung'], []]);
  });

  test('a small pool refuses its largest holder', () => {
    const healthy = { perSecond: always(200), takesMs: always(200) };
    expect(refusals({ seconds: 5, places: 1000, flows: [HUNG, healthy] })).toEqual([['full', 'hung'], []]);
  });

  test.each<[string, Partial<Flow>, string]>([
    ['a hung route', {}, 'hung'],
    ['a hung route with a new path each time', { route: (count) => `GET /${count}` }, 'hung'],
    ['stalled readers', { takesMs: always(5), readsMs: Infinity }, 'full'],
    ['an overloaded route', { takesMs: always(20), workers: 10 }, 'overloaded'],
  ])('%s costs the quick routes of its service nothing', (_, slow, reason) => {
    const quick = { route: 'GET /quick', perSecond: always(500), takesMs: always(100) };
    const flows = [{ ...HUNG, service: 'shop', ...slow }, quick];
    expect(refusals({ seconds: 10, flows })).toEqual([[reason], []]);
  });

  test('a service that recovers is served at once, although its hung requests keep their places', () => {
    const flow = { ...HUNG, takesMs: step(Infinity, 6000, 10) };
    expect(refusals({ seconds: 10, fromSecond: 7, flows: [flow] })).toEqual([[]]);
  });
});

describe('a member that answers 500 requests a second', () => {
  const overloaded = (perSecond: number): Flow => ({
    perSecond: step(250, 3000, perSecond),
    takesMs: (_, fraction) => 10 + 20 * fraction,
    workers: 10,
  });

  test.each([
    [1000, undefined],
    [2500, undefined],
    [600, 1000],
    [1000, 3000],
    [2500, 1000],
  ])('goes on doing so at %i a second, and a deadline of %s ms', (perSecond, deadlineMs) => {
    const flow = { ...overloaded(perSecond), ...(deadlineMs && { deadlineMs }) };
    const result = play({ seconds: 35, fromSecond: 25, flows: [flow] });
    expect(result.tookMs.length).toBeGreaterThan(0.95 * 5000);
    expect(median(result)).toBeLessThan(0.6 * (deadlineMs ?? 1500));
    expect(new Set(result.refused)).toEqual(new Set(['overloaded']));
  });

  test('takes a burst again once the overload is over', () => {
    const perSecond = (atMs: number): number => (atMs < 15_000 ? 1500 : atMs >= 25_000 && atMs < 25_100 ? 15_000 : 200);
    expect(refusals({ seconds: 30, fromSecond: 17, flows: [{ ...overloaded(0), perSecond }] })).toEqual([[]]);
  });
});

test('the places follow memory and open files', () => {
  const roomy = { memoryBytes: 2 ** 34, heapBytes: 2 ** 32, openFilesMax: Infinity };
  expect(placesFor(roomy)).toEqual({ count: 20_000, forBuffers: 0, bound: 'ceiling' });
  expect(placesFor({ ...roomy, openFilesMax: 4096 })).toEqual({ count: 1536, forBuffers: 0, bound: 'open-files' });
  const small = placesFor({ ...roomy, memoryBytes: 2 ** 29, heapBytes: 229 * 2 ** 20 });
  expect([small.bound, small.count > 6000, small.forBuffers]).toEqual(['memory', true, 3]);
});

test('the buffers of slow readers take places, and give them back', () => {
  const admission = new Admission({ requests: new FairPool(100) });
  const fill = (): Ticket[] =>
    Array.from({ length: 100 }).flatMap(() => {
      const ticket = admission.admit('shop', 'GET /', 0);
      if (typeof ticket === 'string') return [];
      ticket.holdBuffers(3);
      return [ticket];
    });
  const first = fill();
  for (const ticket of first) ticket.end(0);
  expect([first.length, fill().length]).toEqual([23, 23]);
});

test.each([
  ['/orders/17/items?page=2', 'GET /orders/:id/items'],
  ['/v2/users/a1f-c', 'GET /v2/users/:id'],
  ['/', 'GET /'],
])('a request for %s belongs to the route %s', (url, name) => {
  expect(routeName('GET', url)).toBe(name);
});
