/** @slow */
import type { Beat } from '@muster/contracts';
import { faultFields } from '@muster/explain';
import fc from 'fast-check';
import { crashed } from '../../testing/reasons.js';
import { CRASH, SETTINGS, World } from '../../testing/world.js';
import { edited } from '../state/problem-state.js';
import type { Line } from './lines.js';
import { Recorder, RECORDER_LIMITS } from './recorder.js';
import { Replay } from './replay.js';
import { withoutTexts } from './without-texts.js';

const WELL: Partial<Beat> = { results: { count: 0, failed: 0 } };
const failures = { failed: 30, streak: 30, streakMs: 9000, lastMs: 0, code: '500', error: 'RangeError: no Jane' };
const FAILING: Partial<Beat> = { results: { count: 0, failed: 0, routes: [{ route: 'GET /pay', n: 30, failures }] } };

class RecordedWorld extends World {
  readonly recorder;

  constructor(limits: Partial<typeof RECORDER_LIMITS> = {}, count = 3) {
    super();
    this.recorder = new Recorder((text) => Buffer.from(text), this.stepState.redact, { ...RECORDER_LIMITS, ...limits });
    this.report(this.add('shop', count, { tags: { version: '1' } }), WELL);
  }

  override take(input: Parameters<World['take']>[0]): void {
    super.take(input);
    this.recorder.take(input, []);
  }

  override tick(tick: Parameters<World['tick']>[0]) {
    const [stored, edits] = [this.state, super.tick(tick)];
    this.recorder.take({ ...tick, ...SETTINGS, kind: 'tick', stored, receivers: ['r'] }, edits);
    return edits;
  }

  lines(fromMs = 0): Line[] {
    const text = Buffer.concat(this.recorder.between({ fromMs, untilMs: Infinity }).map(({ bytes }) => bytes));
    return String(text)
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Line);
  }

  replayed(lines = this.lines()) {
    const { key, openedAtUnixMs } = this.open[0] ?? { key: '', openedAtUnixMs: Infinity };
    const replay = new Replay({
      kind: 'muster-recording',
      format: 1,
      key,
      openedAtUnixMs,
      hasTexts: true,
      settings: SETTINGS,
    });
    for (const line of lines) replay.take(line);
    return replay.result()!;
  }
}

test('a replay sends the same messages at the same times, whatever happens', () => {
  const events: ((world: World, nodeId: string) => unknown)[] = [
    (world, nodeId) => world.set(nodeId, 'DOWN', CRASH),
    (world, nodeId) => world.set(nodeId, 'HEALTHY'),
    (world, nodeId) => world.report(nodeId, FAILING),
    (world, nodeId) => world.report(nodeId, WELL),
    (world) => world.elect(),
    (world) => world.members.delete('mail-1') || world.set(world.add('mail', 1), 'DOWN', CRASH),
    (world) => (world.facts = { ...world.facts, minMembers: { shop: 4 } }),
    (world) => {
      const mute = { key: 'service/shop', untilUnixMs: world.nowUnixMs + 20_000, reason: '' };
      world.state = edited(world.state, [{ kind: 'mute', mute }]);
    },
  ];
  const steps = fc.array(fc.tuple(fc.constantFrom(...events), fc.nat(2), fc.nat(40)), { maxLength: 8 });
  fc.assert(
    fc.property(steps, (all) => {
      const world = new RecordedWorld();
      world.set('shop-1', 'DOWN', CRASH);
      world.run(10);
      for (const [happen, at, seconds] of all) {
        happen(world, `shop-${at + 1}`);
        world.run(seconds);
      }
      const { messages, difference } = world.replayed();
      expect(messages).not.toEqual([]);
      expect([messages, difference]).toEqual([world.messages, null]);
    }),
    { numRuns: 30 },
  );
});

test('a rollout from before the recording is still named', () => {
  const world = new RecordedWorld({}, 1);
  world.run(5);
  world.report('shop-1', { state: 'left' });
  world.run(1);
  world.set('shop-1', 'HEALTHY', undefined, { incarnation: 9, tags: { version: '2' } });
  world.report('shop-1', { seq: 1 });
  world.run(1);
  world.report('shop-1', WELL);
  world.run(130);
  world.report('shop-1', FAILING);
  world.run(20);
  const { messages, fromUnixMs } = world.replayed(world.lines(world.nowUnixMs - 30_000));
  expect(world.nowUnixMs - fromUnixMs).toBeLessThan(90_000);
  expect(JSON.stringify(messages)).toContain('Version 2 of shop began to replace');
  expect(messages).toEqual(world.messages);
});

test('a full recorder forgets the oldest, and a replay says so and repeats no message', () => {
  const world = new RecordedWorld({ bytesMax: 400_000 });
  world.report('shop-1', FAILING);
  world.run(600);
  expect(JSON.stringify(world.lines()).length).toBeLessThan(400_000 + 256_000);
  expect(world.recorder.after({ id: 1, untilMs: Infinity })).toEqual([]);
  expect(world.recorder.between({ fromMs: 0, untilMs: world.nowUnixMs - 500_000 })).toEqual([]);
  expect(world.replayed()).toMatchObject({
    problems: [{ key: 'service/shop' }],
    messages: [],
    difference: null,
    lacks: [expect.stringMatching(/^the first \d min.* of the problem$/)],
  });
});

test('in a large fleet, the heartbeats that report trouble are kept first', () => {
  const world = new RecordedWorld({ lengthPerSecond: 6000 }, 50);
  world.run(20);
  world.report('shop-50', FAILING);
  world.run(20);
  expect(world.replayed()).toMatchObject({
    problems: [{ title: 'shop-50: GET /pay returns 500' }],
    lacks: [expect.stringContaining("heartbeats beyond the recorder's limit")],
  });
});

test('a replay that disagrees with the recording says at which tick', () => {
  const world = new RecordedWorld();
  world.report('shop-1', FAILING);
  world.run(20);
  expect(world.replayed(world.lines().filter(({ kind }) => kind !== 'beat')).difference).toMatchObject({
    recorded: ['warning (service/shop): shop-1: GET /pay returns 500'],
    replayed: [],
  });
});

test('without texts, no quotation is left in heartbeats, members or stored problems', () => {
  const world = new RecordedWorld();
  world.report('shop-1', FAILING);
  world.set(world.add('mail', 1), 'DOWN', crashed({ kind: 'exception', error: 'Error: no Jane' }));
  const fault = { kind: 'check', name: 'db', detail: 'no Jane' } as const;
  const failing = { cause: 'check', ...faultFields(fault), isTotal: true, isOut: true, sinceUnixMs: 1 };
  world.set(world.add('web', 1), 'DEGRADED', { kind: 'failing', fault }, { failing });
  world.run(70);
  const lines = world.lines().map(withoutTexts);
  expect([world.lines(), lines].map((all) => JSON.stringify(all).includes('Jane'))).toEqual([true, false]);
  expect(world.replayed(lines).problems.find(({ service }) => service === 'mail')?.reason).toContain('uncaught Error');
  expect(world.replayed(lines).problems.map(({ title }) => title)).toEqual(world.open.map(({ title }) => title));
});
