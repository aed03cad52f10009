/**
 * Every core of the host busy beside the members: the score says so, and nobody is blamed for it.
 *
 * @alone It fills every core, and judges how fast the score follows.
 */
import { availableParallelism } from 'node:os';
import { clusterStatusSchema } from '@muster/contracts';
import { TestCluster } from '@muster/test-cluster';
import { eventually, launch } from '@muster/testing';

const START_MS = 90_000;
/** Promised: the score follows the load within that time. */
const FOLLOWS_MS = 10_000;
/** What a full host costs a member that is well besides: the whole share of the term `cpu`. */
const COST = 10;

let cluster: TestCluster | null = null;
const loops: ReturnType<typeof launch>[] = [];
const endLoops = (): void => loops.splice(0).forEach((loop) => loop.kill('SIGKILL'));
afterEach(async () => {
  endLoops();
  await cluster?.stop();
}, START_MS);

test('hot loops on every core lower the score of a member within 10 s, their end raises it again, and no verdict is false', async () => {
  const started = await TestCluster.start({ isApart: false, env: { MUSTER_STABILISATION_PERIOD_MS: '0' } });
  cluster = started;
  for (let at = 1; at <= 3; at++) await started.join({ nodeId: `m-${at}`, intervalMs: 1000, linkSlot: null });
  const member = async () => {
    const { membership } = clusterStatusSchema.parse(
      await (await fetch(`${started.gatewayUrl}/cluster/status`)).json(),
    );
    return membership['m-1'];
  };
  const score = async (): Promise<number> => (await member())?.healthScore ?? 0;
  // Other work on this machine may keep it from being idle: what counts is the difference.
  const before = await eventually('a score to begin with', score, (now) => now >= 90, START_MS);
  for (let at = 0; at < availableParallelism(); at++)
    loops.push(launch(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' }));
  const cpu = async (): Promise<number> => (await member())?.healthTerms.find(({ name }) => name === 'cpu')?.value ?? 1;
  // Other terms fall too, so either may come first.
  const [busy] = await Promise.all([
    eventually('a lower score', score, (now) => now <= before - COST / 2, FOLLOWS_MS),
    eventually('a lower term for the CPU', cpu, (now) => now < 0.6, FOLLOWS_MS),
  ]);
  await new Promise((resolve) => setTimeout(resolve, FOLLOWS_MS));
  endLoops();
  await eventually('the score is up again', score, (now) => now > busy + 2 && now >= before - 2, 2 * FOLLOWS_MS);
  expect(started.verdicts.wrong()).toEqual([]);
}, 240_000);
