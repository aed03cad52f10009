/** Faults of shared infrastructure. They must cause no verdict about any member. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Service, TestCluster } from '@muster/test-cluster';
import { printProgress } from '../progress.js';

export interface Quake {
  readonly key: string;
  readonly title: string;
  readonly target: (cluster: TestCluster) => Service;
  readonly forMs: number;
  /** Caps the trials: the duration of the fault matters more than repetition. */
  readonly trialsMax: number;
}

/** The wait after a fault, long enough for every affected deadline to pass. */
const AFTERMATH_MS = 8000;

export const QUAKES: readonly Quake[] = [
  {
    key: 'coordinator',
    title: 'coordinator SIGSTOP for 10 s',
    target: ({ services }) => services.coordinator,
    forMs: 10_000,
    trialsMax: 5,
  },
  {
    key: 'bus',
    title: 'bus stopped for 2 minutes',
    target: ({ services }) => services.bus,
    forMs: 120_000,
    trialsMax: 1,
  },
];

/** How many verdicts about members followed, over all trials. */
export async function runQuakes(
  cluster: TestCluster,
  { title, target, forMs, trialsMax }: Quake,
  trials: number,
): Promise<{ readonly n: number; readonly suspects: number; readonly downs: number }> {
  const before = cluster.verdicts.wrong().length;
  const n = Math.min(trials, trialsMax);
  for (let trial = 1; trial <= n; trial++) {
    const service = target(cluster);
    service.pause();
    await pause(forMs);
    service.resume();
    await pause(AFTERMATH_MS);
    printProgress(`detection: ${title}, ${trial} of ${n} times`);
  }
  const wrong = cluster.verdicts.wrong().slice(before);
  const count = (status: 'SUSPECT' | 'DOWN'): number => wrong.filter((turn) => turn.status === status).length;
  return { n, suspects: count('SUSPECT'), downs: count('DOWN') };
}
