/** The heartbeat of a typical member, for benchmarks that simulate thousands. */
import type { Beat, CallReport, Histogram, Results } from '@muster/contracts';

export const nodeIdOf = (position: number): string => `payments-worker-${position}`;
export const INCARNATION = 1_795_218_000_123_456;
const TARGETS = [
  'postgres://postgres:5432',
  'redis://redis:6379',
  'kafka://kafka-0.kafka:9092',
  'http://catalog:3000',
  'https://api.example.com:443',
];
export const FIVE_TARGETS: CallReport[] = TARGETS.map((to) => ({ to, n: 1234, ms: 2.5 }));

/** Two histograms in turn, of those targets and 50 routes. */
export const durationsOf = (seq: number): Histogram[] =>
  [(2 * seq) % 55, (2 * seq + 1) % 55].map((at) => ({
    of: TARGETS[at] ?? `GET /api/orders/:id/part${at}`,
    ms: 900 * seq,
    from: 6,
    n: `3,41,${90 * seq},870,512,96,17,4,0,1`,
  }));

const SERVICE_MEMBERS = 10;
export const nameService = (position: number): string => `service-${Math.floor(position / SERVICE_MEMBERS)}`;

/** Every other service fails one of its routes on the database, from the heartbeat `failsFromSeq` on. */
export function resultsOf(position: number, seq: number, failsFromSeq: number): Results {
  const calm = { count: 100 * seq, failed: 0, durations: durationsOf(seq), calls: FIVE_TARGETS };
  const seconds = seq - failsFromSeq + 1;
  if (seconds < 1 || Math.floor(position / SERVICE_MEMBERS) % 2 === 1) return calm;
  const [via = '', n, total] = [TARGETS[0], 20 * Math.min(10, seconds), 20 * seconds];
  const streak = { failed: n, streak: total, streakMs: 1000 * seconds, lastMs: 0 };
  const failures = { ...streak, code: 'ECONNREFUSED', class: 'connect', error: 'Error: connect ECONNREFUSED' };
  return {
    ...calm,
    failed: total,
    routes: [{ route: 'GET /api/orders/:id/part5', n, total, failures: { ...failures, code: '500', via } }],
    calls: [{ to: via, n, ms: 1, failures }, ...FIVE_TARGETS.slice(1)],
  };
}

export function beatOf(position: number, seq: number, intervalMs: number): Beat {
  return {
    v: 1,
    nodeId: nodeIdOf(position),
    incarnation: INCARNATION,
    seq,
    sentMonoMs: seq * intervalMs + ((position * 7919) % 1000) / 16,
    sentUnixMs: 1_795_218_000_000 + seq * intervalMs,
    intervalMs,
    state: 'running',
    service: 'payments-worker',
    zone: `zone-${position % 3}`,
    tags: { version: '4.12.1', rack: `r${position % 40}` },
    resources: { cores: 2, memoryBytes: 2_147_483_648 },
    httpUrl: `http://10.0.${(position >> 8) & 255}.${position & 255}:8080`,
    probeUrl: `tcp://10.0.${(position >> 8) & 255}.${position & 255}:40123`,
    mainLagMs: 0,
    vitals: {
      cpuProcess: 0.0625 + (seq % 7) / 100,
      cpuHost: 0.21 + (seq % 5) / 100,
      memory: 0.4375,
      eventLoopDelayMs: 11.2 + (seq % 3),
      errorRate: 0,
      checks: [
        { name: 'database', ok: true },
        { name: 'bus', ok: true },
      ],
    },
  };
}
