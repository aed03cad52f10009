/**
 * Simulates random requests through the router in virtual time, to members with a fixed number of workers, and measures
 * the callers' waits. The same seed gives the same run.
 */
import type { Random, Router } from '../src/index.js';

export interface SimMember {
  readonly nodeId: string;
  /** Requests that it works on at once; others wait in its queue. Count. */
  readonly workers: number;
  /** Milliseconds. */
  readonly serviceMs: (unit: number, nowMs: number) => number;
}
export interface SimOptions {
  readonly router: Router;
  readonly members: readonly SimMember[];
  readonly perSecond: number;
  readonly requests: number;
  readonly random: Random;
}
export interface SimResult {
  readonly meanMs: number;
  readonly p99Ms: number;
  readonly share: Readonly<Record<string, number>>;
}

type Job = { readonly arrivedMs: number };
type Event = { readonly atMs: number; readonly nodeId: string; readonly job: Job };

export function simulate({ router, members, perSecond, requests, random }: SimOptions): SimResult {
  const unit = (): number => (random.nextInt(2 ** 30) + 0.5) / 2 ** 30;
  const queues = new Map(members.map((member) => [member.nodeId, { member, busy: 0, waiting: [] as Job[] }]));
  const ends: Event[] = [];
  const waits: number[] = [];
  const counts: Record<string, number> = {};
  const begin = (nodeId: string, job: Job, nowMs: number): void => {
    const queue = queues.get(nodeId);
    if (queue === undefined) return;
    queue.busy += 1;
    const event = { atMs: nowMs + queue.member.serviceMs(unit(), nowMs), nodeId, job };
    const at = ends.findIndex(({ atMs }) => atMs > event.atMs);
    ends.splice(at === -1 ? ends.length : at, 0, event);
  };
  const finishUntil = (untilMs: number): void => {
    for (let next = ends[0]; next !== undefined && next.atMs <= untilMs; next = ends[0]) {
      ends.shift();
      const { atMs: nowMs, nodeId, job } = next;
      const latencyMs = nowMs - job.arrivedMs;
      waits.push(latencyMs);
      const to = { nodeId, incarnation: 1, nowMs };
      router.responded({ ...to, latencyMs });
      router.finished({ ...to, outcome: 'answered' });
      const queue = queues.get(nodeId);
      if (queue === undefined) continue;
      queue.busy -= 1;
      const waiting = queue.waiting.shift();
      if (waiting !== undefined) begin(nodeId, waiting, nowMs);
    }
  };
  let nowMs = 0;
  for (let n = 0; n < requests; n++) {
    nowMs += (-Math.log(unit()) * 1000) / perSecond;
    finishUntil(nowMs);
    const choice = router.choose({ nowMs, zone: null, tried: new Set(), isViewStale: false }, random);
    if (choice.kind === 'nobody') throw new Error('nobody was chosen');
    const { nodeId } = choice;
    counts[nodeId] = (counts[nodeId] ?? 0) + 1;
    router.started(nodeId, nowMs);
    const queue = queues.get(nodeId);
    if (queue !== undefined && queue.busy < queue.member.workers) begin(nodeId, { arrivedMs: nowMs }, nowMs);
    else queue?.waiting.push({ arrivedMs: nowMs });
  }
  finishUntil(Number.POSITIVE_INFINITY);
  const sorted = waits.toSorted((a, b) => a - b);
  return {
    meanMs: waits.reduce((sum, wait) => sum + wait, 0) / waits.length,
    p99Ms: sorted[Math.floor(sorted.length * 0.99)] ?? 0,
    share: Object.fromEntries(Object.entries(counts).map(([nodeId, count]) => [nodeId, count / requests])),
  };
}
