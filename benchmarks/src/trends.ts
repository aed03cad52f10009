/**
 * Memory and CPU time of a gateway's trends, by the number of members. Time is simulated: an hour and a bit, in which
 * every reading changes in every round. The figures are of the core alone, without fetching its input.
 */
import type { ConsumerGroup, Pulse, WatchMessage } from '@muster/contracts';
import { type MemberOf, type RequestCounts, STEP_MS, STEPS, TrendStore } from '@muster/trends';
import { machineConditions } from './conditions.js';
import { heldBytes } from './detector.js';
import { printLine } from './progress.js';
import { type BenchReport, type BenchResult } from './report.js';

const SERVICE_SIZE = 20;
const ROUNDS = STEPS + 10;

const nodeIdOf = (at: number): string => `member-${at}`;
const serviceOf = (at: number): string => `service-${Math.floor(at / SERVICE_SIZE)}`;

function pulseOf(members: number, round: number): WatchMessage {
  const pulses = Array.from({ length: members }, (_, at) => {
    const vitals = { errorRate: ((at + round) % 7) / 100 };
    return { nodeId: nodeIdOf(at), healthScore: 80 + ((at + round) % 20), vitals } as Pulse;
  });
  return { kind: 'pulse', hasQuorum: true, leaderId: null, index: 1, term: 1, pulses };
}

const countsOf = (members: number, round: number): RequestCounts[] =>
  Array.from({ length: members }, (_, at) => ({
    nodeId: nodeIdOf(at),
    incarnation: 1,
    service: serviceOf(at),
    answered: round * 100,
    errors: round,
    unreachable: 0,
    broken: 0,
    silent: 0,
    latencyMs: 1 + ((at + round) % 50),
  }));

const groupsOf = (members: number, round: number): ConsumerGroup[] =>
  Array.from({ length: Math.floor(members / SERVICE_SIZE) }, (_, group) => ({
    kafka: 'main',
    group: `group-${group}`,
    state: 'flowing',
    detail: '',
    lagRecords: round,
    lagSeconds: 1,
    stuckPartitions: 0,
    members: Array.from({ length: SERVICE_SIZE }, (__, at) => nodeIdOf(group * SERVICE_SIZE + at)),
  }));

async function measure(members: number, areCalled: boolean): Promise<BenchResult[]> {
  const view = new Map(
    Array.from({ length: members }, (_, at) => [nodeIdOf(at), { service: serviceOf(at), status: 'HEALTHY' } as const]),
  );
  const memberOf: MemberOf = (nodeId) => view.get(nodeId) ?? null;
  const times = new Map<string, number[]>();
  const timed = (metric: string, run: () => unknown): void => {
    const began = process.threadCpuUsage();
    run();
    const { user, system } = process.threadCpuUsage(began);
    times.set(metric, [...(times.get(metric) ?? []), (user + system) / 1000]);
  };
  const bytesBefore = await heldBytes();
  const store = new TrendStore(0);
  for (let round = 1; round <= ROUNDS; round++) {
    const nowMs = round * STEP_MS;
    const pulse = pulseOf(members, round);
    timed('a round of scores', () => store.noteMessage(pulse, memberOf, nowMs));
    if (!areCalled) continue;
    const [counts, groups] = [countsOf(members, round), groupsOf(members, round)];
    timed('a round of request counts', () => store.noteCounts(counts, nowMs));
    timed('a round of groups', () => store.noteGroups(groups, memberOf, nowMs));
    timed('an answer', () => JSON.stringify(store.read({ kind: 'service', name: serviceOf(0) }, nowMs, nowMs)));
  }
  const bytes = (await heldBytes()) - bytesBefore;
  const name = `${view.size} members (${store.usage().members.kept} kept), ${areCalled ? 'all' : 'none'} called`;
  return [
    { case: name, metric: 'memory', unit: 'MB', n: 1, value: bytes / 1e6 },
    ...(areCalled
      ? [...times].map(([metric, ms]) => ({
          case: name,
          metric,
          unit: 'ms CPU',
          n: ms.length,
          value: ms.reduce((sum, one) => sum + one) / ms.length,
        }))
      : []),
  ];
}

export async function trends(options: { readonly members: readonly number[] }): Promise<BenchReport> {
  const conditions = { ...machineConditions(), 'members of a service, and of a group': SERVICE_SIZE };
  const results: BenchResult[] = [];
  for (const members of options.members) {
    printLine(`trends: ${members} members`);
    results.push(...(await measure(members, false)), ...(await measure(members, true)));
  }
  return { bench: 'trends', conditions, results };
}
