import type { CheckOutcome, MemberRecord } from '@muster/contracts';
import type { Member } from '@muster/membership';
import { memberOf, registered, unchecked } from '../testing/members.js';
import { CheckWatch, isUnanswered } from './index.js';

const said = (result: string): CheckOutcome => ({ result: result as CheckOutcome['result'], detail: `is ${result}` });
const tcp = (count: number): object[] => Array.from({ length: count }, (_, at) => ({ url: `tcp://host:${at + 1}` }));
const member = (checks: object[], more: Partial<MemberRecord> = {}, given: object = {}): Member =>
  memberOf(registered('a', { checks, ...given }), more);

function watching(one: Member): CheckWatch {
  const watch = new CheckWatch();
  watch.follow('a', one, 0);
  return watch;
}

/** Gives each check its result twice, as a refusal needs. `-` leaves a check without one. */
function answer(watch: CheckWatch, results: readonly string[], nowMs: number): void {
  watch.start(nowMs, 100).forEach((task, at) => {
    const result = results[at] ?? '-';
    if (result !== '-') for (const _ of [1, 2]) watch.finish(task, said(result), nowMs);
  });
}

test.each([
  ['-', 'unknown', false, false],
  ['passing', 'answers', true, false],
  ['warning', 'answers', true, false],
  ['failing', 'answers', false, false],
  ['refused', 'refused', false, false],
  ['stalled', 'stalled', false, true],
  ['silent', 'silent', false, true],
  ['passing -', 'answers', false, false],
  ['passing refused', 'answers', false, false],
  ['refused -', 'unknown', false, false],
  ['refused stalled', 'stalled', false, true],
  ['silent refused', 'refused', false, false],
])('the results %s amount to %s, ready: %s', (given, contact, isReady, unanswered) => {
  const results = given.split(' ');
  const watch = watching(member(tcp(results.length)));
  answer(watch, results, 0);
  const reading = watch.read('a', 0)!;
  expect([reading.contact, reading.isReady, isUnanswered(reading)]).toEqual([contact, isReady, unanswered]);
});

test('a warning is not critical, and a long detail is cut', () => {
  const watch = watching(member(tcp(2)));
  const [first, second] = watch.start(0, 2);
  watch.finish(first!, said('warning'), 0);
  watch.finish(second!, { result: 'failing', detail: 'x'.repeat(300) }, 0);
  expect(watch.read('a', 0)?.checks).toEqual([
    { name: 'tcp', ok: false, critical: false, detail: 'is warning' },
    { name: 'tcp-2', ok: false, critical: true, detail: 'x'.repeat(256) },
  ]);
});

test('a reading names the check and keeps the time of the first loss, until an answer', () => {
  const watch = watching(member(tcp(1)));
  const after = (result: string, nowMs: number) => (answer(watch, [result], nowMs), watch.read('a', nowMs));
  after('silent', 100);
  expect(after('stalled', 10_000)).toMatchObject({ sinceMs: 100, check: 'tcp', detail: 'is stalled' });
  after('passing', 20_000);
  expect(after('silent', 30_000)?.sinceMs).toBe(30_000);
});

test('a new member has a minute to begin listening, which its first answer ends', () => {
  const [slow, quick] = [1, 2].map(() => watching(member(tcp(1), { status: 'JOINING' }))) as [CheckWatch, CheckWatch];
  answer(slow, ['refused'], 0);
  expect([slow.read('a', 59_999)?.contact, slow.read('a', 60_000)?.contact]).toEqual(['unknown', 'refused']);
  answer(quick, ['failing'], 0);
  quick.read('a', 0);
  answer(quick, ['refused'], 1000);
  expect(quick.read('a', 1000)?.contact).toBe('refused');
});

test.each([
  ['the same checks', member(tcp(1)), false, ['passing']],
  ['one more check', member(tcp(2)), true, ['passing', null]],
  ['another address', member([{ url: 'tcp://host:9' }]), true, [null]],
  ['a new incarnation', member(tcp(1), { incarnation: 2 }), true, [null]],
  ['an agent', unchecked('a'), true, []],
  ['no member', undefined, true, []],
])('after a change to %s, only unchanged checks keep their results', (_, next, isChanged, results) => {
  const watch = watching(member(tcp(1)));
  answer(watch, ['passing'], 0);
  expect(watch.follow('a', next, 1)).toBe(isChanged);
  expect(watch.seen('a', 1).map(({ result }) => result)).toEqual(results);
});

test('the result of a check that was removed meanwhile does not count', () => {
  const watch = watching(member(tcp(1)));
  const [task] = watch.start(0, 1);
  watch.follow('a', member([{ url: 'tcp://host:9' }]), 1);
  expect(watch.finish(task!, said('failing'), 2)).toBe(false);
});

test('with little room the longest wait goes first, and no check runs twice at once', () => {
  const watch = new CheckWatch();
  for (const [nodeId, atMs] of Object.entries({ a: 30, b: 10, c: 20, d: 40 }))
    watch.follow(nodeId, memberOf(registered(nodeId)), atMs);
  const started = (countMax: number, only?: string) => watch.start(100, countMax, only).map(({ nodeId }) => nodeId);
  expect([started(0), started(2), started(9, 'd'), started(9), started(9)]).toEqual([[], ['b', 'c'], ['d'], ['a'], []]);
});

test('1,000 checks that begin together spread evenly over their interval', () => {
  const watch = new CheckWatch();
  for (let at = 0; at < 1000; at++) watch.follow(`n${at}`, memberOf(registered(`n${at}`)), 0);
  for (const task of watch.start(0, 1000)) watch.finish(task, said('passing'), 0);
  for (let nowMs = 450; nowMs < 5000; nowMs += 500)
    expect(Math.abs(watch.start(nowMs, 1000).length - 100)).toBeLessThanOrEqual(3);
});

describe('a TTL check', () => {
  const ttl = [{ ttlMs: 3000 }];
  const consul = { id: 'a', name: 'web', host: 'host', port: 80, tags: [], meta: {}, caller: 'host' };

  test('is never run, expires once after its last report, and returns with the next', () => {
    const watch = watching(member(ttl));
    watch.report('a', 'ttl', said('passing'), 1000);
    expect(watch.start(9000, 9)).toEqual([]);
    expect([3999, 4000, 9000].map((nowMs) => watch.expire(nowMs, true))).toEqual([[], ['a'], []]);
    expect(watch.read('a', 9000)).toMatchObject({ check: 'ttl', detail: 'no report within 3 s' });
    watch.report('a', 'ttl', said('passing'), 9000);
    expect(watch.read('a', 9000)?.isReady).toBe(true);
    expect(watch.seen('a', 9500)).toEqual([
      { name: 'ttl', url: null, everyMs: 3000, result: 'passing', detail: 'is passing', ageMs: 500 },
    ]);
  });

  test('of a new member gets its TTL, not a minute', () => {
    const watch = watching(member(ttl, { status: 'JOINING' }));
    watch.expire(3000, true);
    expect(watch.read('a', 3000)?.contact).toBe('silent');
  });

  test('waits for a gateway only if it reports through one', () => {
    expect(watching(member(ttl)).expire(5000, false)).toEqual(['a']);
    const watch = watching(member(ttl, {}, { consul }));
    expect([watch.expire(5000, false), watch.expire(7999, true), watch.expire(8000, true)]).toEqual([[], [], ['a']]);
  });

  test('gets a full TTL after reports may have been lost', () => {
    const watch = watching(member(ttl));
    watch.expire(3000, true);
    expect(watch.restartTtls(4000)).toEqual(['a']);
    expect(watch.read('a', 4000)?.contact).toBe('unknown');
    expect([watch.expire(6999, true), watch.expire(7000, true)]).toEqual([[], ['a']]);
  });
});
