import { systemTimers } from '@muster/base';
import type { Beat, BeatResult } from '@muster/contracts';
import { until } from '@muster/testing';
import { sampleBeat } from '../../testing/sample-beat.js';
import { monoMs } from '../runtime/mono-clock.js';
import { HeartbeatRouter } from './heartbeat-router.js';
import { LaneChangeLog } from './lane-change-log.js';
import type { FromEngine, MainFacts } from './messages.js';

const facts: MainFacts = { httpUrl: 'http://127.0.0.1:1', vitals: { eventLoopDelayMs: 3, errorRate: 0.5, checks: [] } };
const accepted: BeatResult = { nodeId: 'node-1', outcome: 'accepted', knownIncarnation: 1 };
const beat = (seq: number, more: Partial<Beat> = {}): Beat => ({ ...sampleBeat, seq, sentMonoMs: monoMs(), ...more });

function routerWith({ isOpen = true, isOpening = false, lastAckMs = monoMs(), intervalMs = 60_000 } = {}) {
  const [carried, posted, lanes, counts] = [[] as Beat[], [] as FromEngine[], [] as string[], { sent: 0, failed: 0 }];
  const note = new LaneChangeLog({ log: () => {}, onChange: (lane) => void lanes.push(lane) });
  const direct = { isOpen, isOpening, fault: 'refused', lastAckMs, send: (one: Beat) => void carried.push(one) };
  const router = new HeartbeatRouter({
    timers: systemTimers,
    lanes: direct,
    post: (message) => void posted.push(message),
    note,
    intervalMs,
    onSent: () => counts.sent++,
    onFailed: () => counts.failed++,
  });
  open.push(router);
  return { router, carried, posted, lanes, counts };
}
const open: HeartbeatRouter[] = [];
afterEach(() => {
  for (const router of open.splice(0)) router.close();
});
const seqs = (beats: readonly Beat[]) => beats.map(({ seq }) => seq);

test('a lane that is opening for the first time is not reported as a fault', () => {
  const { router, carried, lanes } = routerWith({ isOpen: false, isOpening: true });
  router.hand(beat(1), 0);
  router.confirmed(1, 'there is no bus', facts);
  expect([seqs(carried), lanes]).toEqual([[1], []]);
});

test('a heartbeat that the bus has taken goes over the direct lanes only if it announces something new', () => {
  const { router, carried, posted, lanes } = routerWith();
  for (const sent of [beat(1), beat(2), beat(3, { tags: { version: '2' } }), beat(4, { tags: { version: '2' } })]) {
    router.hand(sent, 0);
    router.confirmed(sent.seq, null, facts);
  }
  expect(posted).toMatchObject([1, 2, 3, 4].map((seq) => ({ kind: 'draft', beat: { seq } })));
  expect([seqs(carried), lanes]).toEqual([[1, 3], ['bus']]);
});

test('a heartbeat that the bus confirms after an urgent one does not follow it on the direct lanes', () => {
  const { router, carried } = routerWith();
  router.hand(beat(1), 0);
  router.sendOnLanes(beat(2, { state: 'leaving' }));
  router.confirmed(1, null, facts);
  expect(seqs(carried)).toEqual([2]);
  // A new incarnation counts from the start.
  router.hand(beat(1, { incarnation: sampleBeat.incarnation + 1 }), 0);
  router.confirmed(1, null, facts);
  expect(seqs(carried)).toEqual([2, 1]);
});

test("a heartbeat that the bus has refused goes over the direct lanes, with the main thread's facts", () => {
  const { router, carried, lanes, counts } = routerWith();
  router.hand(beat(1), 0);
  router.confirmed(1, 'BUS_DOWN', facts);
  expect(carried).toMatchObject([
    { seq: 1, httpUrl: 'http://127.0.0.1:1', vitals: { errorRate: 0.5, eventLoopDelayMs: 3 } },
  ]);
  expect(lanes).toEqual([]);
  router.acknowledged(carried[0] as Beat, accepted);
  expect([lanes, counts]).toEqual([['direct'], { sent: 1, failed: 0 }]);
});

test('a heartbeat that is not confirmed in time goes over the direct lanes, and a late confirmation changes nothing', async () => {
  const { router, carried, lanes } = routerWith({ intervalMs: 20 });
  const late = beat(1);
  router.hand(late, 0);
  await until('it is carried', () => carried.length === 1);
  router.acknowledged(late, accepted);
  router.confirmed(1, null, facts);
  router.confirmed(1, 'BUS_DOWN', facts);
  expect([seqs(carried), lanes]).toEqual([[1], ['direct']]);
});

test('results that come too late for their heartbeat are sent once with the next heartbeat', async () => {
  const { router, carried } = routerWith({ intervalMs: 20 });
  const usage = { upMs: 9, n: 1, ms: 1, busyMs: 1, cpuMs: 1, runQueueMs: 0, gcMs: 0 };
  for (const seq of [1, 2, 3, 4]) {
    const isLate = seq <= 2;
    router.hand(beat(seq), 0);
    if (isLate) await until('it is carried', () => carried.length === seq);
    router.confirmed(seq, 'there is no bus', {
      ...facts,
      results: { count: seq, failed: 0, ...(isLate && { usage }) },
    });
  }
  expect(carried.slice(1).map(({ results }) => [results?.count, results?.usage])).toEqual([
    [1, usage],
    [3, usage],
    [4, undefined],
  ]);
});

test('the hurt clients and the histograms of a late heartbeat are sent once, beside those of the next heartbeat', async () => {
  const { router, carried } = routerWith({ intervalMs: 20 });
  for (const seq of [1, 2, 3, 4]) {
    router.hand(beat(seq), 0);
    if (seq <= 2) await until('it is carried', () => carried.length === seq);
    const hurt = [{ of: 'GET /', outcome: 'failed', n: seq, sketch: 'AB' }];
    const durations = [{ of: `GET /${seq}`, ms: seq, from: 0, n: '1' }];
    router.confirmed(seq, 'there is no bus', { ...facts, results: { count: seq, failed: 0, hurt, durations } });
  }
  expect(carried.map(({ results }) => results?.hurt?.map(({ n }) => n))).toEqual([undefined, [1], [2, 3], [4]]);
  expect(carried.map(({ results }) => results?.durations?.map(({ ms }) => ms))).toEqual([undefined, [1], [2, 3], [4]]);
});

test('the router does not wait for a stalled main loop, and queues at most three heartbeats for it', () => {
  const { router, carried, posted } = routerWith();
  router.hand(beat(1, { mainLagMs: 5000 }), 0);
  expect([seqs(carried), posted.length]).toEqual([[1], 0]);
  for (const seq of [2, 3, 4, 5, 6]) router.hand(beat(seq), 0);
  expect([seqs(carried), posted.length]).toEqual([[1, 5, 6], 3]);
});

test('even a late confirmation frees a place in the queue for the main loop', () => {
  const { router, posted } = routerWith();
  for (const seq of [1, 2, 3]) router.hand(beat(seq), 0);
  for (const seq of [1, 2, 3]) router.confirmed(seq, 'the main loop came too late', facts);
  router.hand(beat(4), 0);
  expect(posted).toHaveLength(4);
});

test('an urgent heartbeat takes the direct lanes, or the bus if no direct lane is open', () => {
  const { router, carried, posted } = routerWith();
  router.handAtOnce(beat(1));
  expect([seqs(carried), posted.length]).toEqual([[1], 0]);
  const closed = routerWith({ isOpen: false });
  closed.router.handAtOnce(beat(1));
  expect([seqs(closed.carried), closed.posted.length]).toEqual([[], 1]);
});

test('a direct lane that has long been idle is tested with a heartbeat, and the bus is still reported as the lane in use', () => {
  const { router, carried, lanes } = routerWith({ lastAckMs: monoMs() - 5001 });
  router.hand(beat(1), 0);
  router.confirmed(1, null, facts);
  router.acknowledged(carried[0] as Beat, accepted);
  expect([seqs(carried), lanes]).toEqual([[1], ['bus']]);
});

test('a heartbeat that no lane takes is counted as failed and logged', () => {
  const { router, lanes, counts } = routerWith({ isOpen: false });
  router.hand(beat(1), 0);
  router.confirmed(1, 'BUS_DOWN', facts);
  expect([lanes, counts]).toEqual([['none'], { sent: 0, failed: 1 }]);
});

test('a heartbeat that a coordinator rejects counts as failed', () => {
  const { router, carried, lanes, counts } = routerWith();
  router.hand(beat(1), 0);
  router.confirmed(1, 'BUS_DOWN', facts);
  router.acknowledged(carried[0] as Beat, { ...accepted, outcome: 'rejected', reason: 'seq' });
  expect([lanes, counts]).toEqual([['none'], { sent: 0, failed: 1 }]);
});

test('a heartbeat that is answered twice counts as sent only once', () => {
  const { router, carried, counts } = routerWith();
  router.handAtOnce(beat(1));
  for (let time = 0; time < 2; time++) router.acknowledged(carried[0] as Beat, accepted);
  expect(counts.sent).toBe(1);
});

test('the router remembers only a bounded number of unanswered heartbeats', () => {
  const { router, carried, counts } = routerWith();
  for (let seq = 1; seq <= 17; seq++) router.handAtOnce(beat(seq));
  router.acknowledged(carried[0] as Beat, accepted);
  expect(counts.sent).toBe(0);
  router.acknowledged(carried[16] as Beat, accepted);
  expect(counts.sent).toBe(1);
});

test('a late answer to an earlier heartbeat does not change which lane is reported as in use', () => {
  const { router, carried, lanes } = routerWith();
  router.hand(beat(1, { sentMonoMs: 1000 }), 0);
  router.confirmed(1, 'BUS_DOWN', facts);
  router.hand(beat(2, { sentMonoMs: 2000 }), 0);
  router.confirmed(2, null, facts);
  router.acknowledged(carried[0] as Beat, accepted);
  expect(lanes).toEqual(['bus']);
});

test('an urgent heartbeat on a direct lane does not report the bus as failing, because the bus was not tried', () => {
  const { router, carried, lanes, counts } = routerWith();
  router.handAtOnce(beat(1));
  router.acknowledged(carried[0] as Beat, accepted);
  expect([lanes, counts]).toEqual([[], { sent: 1, failed: 0 }]);
});
