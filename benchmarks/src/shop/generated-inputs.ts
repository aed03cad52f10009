/** Members, heartbeats and ticks for benchmarks of the problem cores on virtual time. */
import type { Beat } from '@muster/contracts';
import { EMPTY_PROBLEM_STATE, type Tick, type Watched } from '@muster/problems';

export const TARGETS = [
  'postgres://db:5432',
  'redis://cache:6379',
  'kafka://kafka:9092',
  'http://a:80',
  'https://b:443',
];
const START_UNIX_MS = 1_800_000_000_000;

export const memberOf = (at: number, serviceCount: number): Watched => ({
  nodeId: `service-${at % serviceCount}-7d9f8b6c5-${at}`,
  service: `service-${at % serviceCount}`,
  incarnation: START_UNIX_MS * 1024 + Math.floor(Math.random() * 1e9),
  zone: `zone-${at % 3}`,
  tags: { version: '1.4.0' },
  resources: { cores: 2, memoryBytes: 2 ** 30 },
  httpUrl: `http://10.1.${at >> 8}.${at & 255}:3000`,
  probeUrl: `tcp://10.1.${at >> 8}.${at & 255}:${30_000 + at}`,
  status: 'HEALTHY',
  reason: '',
  marks: [],
  changedAtUnixMs: START_UNIX_MS,
  index: at,
  term: 1,
});

const upTo = (max: number): number => Math.floor(Math.random() * max);

export function beatOf(member: Watched, second: number): Beat {
  const { nodeId, service, incarnation, zone, tags, resources, httpUrl, probeUrl } = member;
  const load = { cpuProcess: upTo(1e4) / 1e4, cpuHost: upTo(1e4) / 1e4, memory: upTo(1e4) / 1e4 };
  return {
    v: 1,
    nodeId,
    service,
    incarnation,
    zone,
    tags,
    resources,
    httpUrl,
    probeUrl,
    seq: second + 1,
    sentMonoMs: (second + Math.random()) * 1000,
    sentUnixMs: START_UNIX_MS + second * 1000 + upTo(1000),
    intervalMs: 1000,
    state: 'running',
    mainLagMs: 0,
    vitals: { ...load, eventLoopDelayMs: upTo(1e4) / 1000, errorRate: 0, checks: [] },
    results: {
      count: second * 50 + upTo(50),
      failed: 0,
      calls: TARGETS.map((to) => ({ to, n: upTo(500), ms: upTo(500) / 10 })),
    },
  };
}

export function tickOf(members: readonly Watched[], nowMs: number): Tick {
  const facts = { sinceUnixMs: 0, members, brakes: [], groups: [], kafkas: [], bus: null, minMembers: {}, graceMs: 0 };
  return {
    kind: 'tick',
    nowMs,
    nowUnixMs: START_UNIX_MS + nowMs,
    facts,
    stored: EMPTY_PROBLEM_STATE,
    closeAfterMs: 0,
    receivers: [],
  };
}
