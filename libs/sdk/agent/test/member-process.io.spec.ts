/**
 * Tests what the cluster sees of a member that is blocked, paused or killed, with real processes, threads and sockets.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Beat, ProbeTarget } from '@muster/contracts';
import { probe, Reach } from '@muster/prober';
import { eventually, until } from '@muster/testing';
import { FakeCoordinator } from '../testing/fake-coordinator.js';
import { MemberProcess } from '../testing/member-process.js';

const INTERVAL_MS = 200;
const here = new Reach(['http://127.0.0.1:1']);
let fake: FakeCoordinator;
let member: MemberProcess;
const folder = mkdtempSync(join(tmpdir(), 'muster-member-'));
afterAll(() => rmSync(folder, { recursive: true }));

beforeEach(async () => {
  fake = await FakeCoordinator.start();
});
afterEach(async () => {
  member.signal('SIGKILL');
  await until('the member ended', () => member.exitCode !== undefined);
  await fake.close();
});

async function start(worker = true): Promise<void> {
  member = await MemberProcess.start({ coordinators: [fake.url], worker, intervalMs: INTERVAL_MS });
  await until('beats on the bus', () => member.busBeats.length >= 2);
}

/** Returns the member's probe target, as a coordinator would learn it from the heartbeats. */
function target(): ProbeTarget {
  const beat = member.busBeats.at(-1) as Beat;
  return { nodeId: beat.nodeId, incarnation: beat.incarnation, probeUrl: beat.probeUrl, httpUrl: beat.httpUrl };
}

/** The block lasts longer than any of these tests, so the member is killed before it ends. */
const BLOCK_MS = 600_000;

const seqs = (beats: readonly Beat[]) => beats.map(({ seq }) => seq);

test('while the main loop is blocked, heartbeats and probe answers show a growing lag, and its end is reported at once', async () => {
  await start();
  const [release, blockedMs] = [join(folder, 'release'), performance.now()];
  member.tell(`block-until ${release}`);
  await until(
    'beats of a frozen application',
    () => fake.beats.filter(({ mainLagMs }) => mainLagMs >= 700).length >= 4,
  );
  const frozen = fake.beats.filter(({ mainLagMs }) => mainLagMs >= 700);
  // The lag counts from the last sign of the main loop, which may lie a little before the order.
  expect(frozen.at(-1)?.mainLagMs).toBeLessThan(performance.now() - blockedMs + 700);
  expect(frozen.map(({ mainLagMs }) => mainLagMs)).toEqual(
    frozen.map(({ mainLagMs }) => mainLagMs).toSorted((a, b) => a - b),
  );
  expect(frozen.at(-1)?.vitals.eventLoopDelayMs).toBeGreaterThanOrEqual(700);
  await eventually(
    'it answers, and says so',
    () => probe(target(), 1000, here),
    ({ result, mainLagMs }) => result === 'answered' && mainLagMs >= 700,
  );
  const before = fake.beats.length;
  writeFileSync(release, '');
  await until('it moves again', () => fake.beats.slice(before).some(({ mainLagMs }) => mainLagMs === 0));
  const onBus = member.busBeats.length;
  await until('the bus carries beats again', () => member.busBeats.length > onBus + 2);
  expect(seqs(fake.beats)).toEqual(seqs(fake.beats).toSorted((a, b) => a - b));
  expect(member.lines.filter((line) => /^the main loop stood still for \d+\.\d s/.test(line))).toHaveLength(1);
});

test('heartbeats return to the bus after each of several stalls of the main loop', async () => {
  await start();
  for (let round = 0; round < 5; round++) {
    member.tell('block-before-beat 450');
    await until('it is blocked', () => member.said.filter(({ kind }) => kind === 'blocking').length > round);
    const onBus = member.busBeats.length;
    await until('the bus carries beats', () => member.busBeats.length > onBus + 1);
  }
});

test('without a worker thread, a blocked member sends no heartbeats and answers no probes', async () => {
  await start(false);
  member.tell(`block ${BLOCK_MS}`);
  await until('it is blocked', () => member.said.some(({ kind }) => kind === 'blocking'));
  expect((await probe(target(), 300, here)).result).toBe('accepted');
});

test('after SIGSTOP the kernel accepts probes but nothing answers them, and after SIGCONT the pause is not reported as a lag', async () => {
  await start();
  const at = target();
  member.signal('SIGSTOP');
  // The test polls, because a signal takes effect a moment after it was sent.
  await until('only its kernel answers', async () => (await probe(at, 400, here)).result === 'accepted');
  const pausedMs = performance.now();
  await until('a pause of a second', () => performance.now() - pausedMs > 1000);
  const before = member.busBeats.length;
  member.signal('SIGCONT');
  await until('it beats again', () => member.busBeats.length > before + 2);
  await until('it answers', async () => (await probe(at, 1000, here)).result === 'answered');
  expect(fake.beats.filter(({ mainLagMs }) => mainLagMs >= 700)).toEqual([]);
  expect(member.lines.filter((line) => /^this process did not run for [1-9]\d*\.\d s/.test(line))).toHaveLength(1);
});

test('after kill -9, both ports refuse connections and the lane closes without a final heartbeat', async () => {
  await start();
  const at = target();
  member.signal('SIGKILL');
  await until('the lane broke', () => fake.ends.length > 0);
  expect(await probe(at, 500, here)).toEqual({ result: 'refused', mainLagMs: 0 });
  expect(fake.ends[0]).not.toBe('left');
});

test('after a leave, the final heartbeat is on the bus and the lane, and the worker does not keep the process alive', async () => {
  await start();
  member.tell('leave');
  await until('the process ended by itself', () => member.exitCode !== undefined);
  expect(member.exitCode).toBe(0);
  expect(member.busBeats.slice(-2).map(({ state }) => state)).toEqual(['leaving', 'left']);
  await until('the lane ended', () => fake.ends.length > 0);
  expect(fake.ends).toEqual(['left']);
});

test('a dead worker is replaced with the same incarnation and probe port, until the third death within a minute', async () => {
  await start();
  const at = target();
  for (const death of [1, 2, 3]) {
    member.tell('kill-worker');
    await until(
      'its death is told',
      () => member.lines.filter((line) => line.startsWith('the heartbeat thread')).length === death,
    );
    const before = member.busBeats.length;
    await until('beats after its death', () => member.busBeats.length > before + 1);
  }
  expect(new Set(member.busBeats.map(({ incarnation }) => incarnation)).size).toBe(1);
  expect(seqs(member.busBeats)).toEqual([...new Set(seqs(member.busBeats))].toSorted((a, b) => a - b));
  expect(target().probeUrl).toBe(at.probeUrl);
  expect(member.lines.filter((line) => line.startsWith('the heartbeat thread')).at(-1)).toContain(
    'from the main thread',
  );
  await until('it answers', async () => (await probe(at, 1000, here)).result === 'answered');
});

test('a drain and its cancellation each reach the application once', async () => {
  await start();
  await until('the lane is open', () => fake.hellos.length > 0);
  fake.say({ v: 1, kind: 'drain', isDraining: true, reason: 'maintenance' });
  fake.say({ v: 1, kind: 'drain', isDraining: true, reason: 'maintenance' });
  fake.say({ v: 1, kind: 'drain', isDraining: false, reason: '' });
  const drains = () => member.said.filter((one) => one.kind === 'drain');
  await until('both orders', () => drains().length >= 2);
  expect(drains()).toEqual([
    { kind: 'drain', isDraining: true, reason: 'maintenance', agreed: true },
    { kind: 'drain', isDraining: false, reason: '', agreed: false },
  ]);
});

test('a member probes another member when a coordinator asks for it, even while its own main loop is blocked', async () => {
  await start();
  const seen = target();
  member.tell(`block ${BLOCK_MS}`);
  await until('it is blocked', () => fake.beats.some(({ mainLagMs }) => mainLagMs >= 700));
  let asked = 0;
  await eventually(
    'a look that nothing held up',
    async () => {
      const id = (asked += 1);
      fake.say({ v: 1, kind: 'probe', id, target: { ...seen, httpUrl: null }, timeLimitMs: 500 });
      return until('the answer', () => fake.probed.find((answer) => answer.id === id));
    },
    ({ result, mainLagMs, lateMs }) => result === 'answered' && mainLagMs >= 700 && lateMs < 250,
  );
});
