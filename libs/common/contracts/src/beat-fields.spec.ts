/** Fails when a field of `beatSchema` is missing in the fast reader or in the compact form, which would drop it. */
import { z } from 'zod';
import { sampleBeat, sampleReportingBeat } from '../testing/samples.js';
import { type Beat, BeatDecoder, beatSchema, decodeBeat, encodeBeat, encodeCompactBeat } from './index.js';

const failures = {
  failed: 2,
  streak: 1,
  streakMs: 5,
  lastMs: 5,
  code: '500',
  class: 'remote',
  via: 'postgres://db:5432',
  error: '],{"count":',
  at: 'a.js:1',
  handled: { source: 'log', error: 'Error: locked', at: 'a.js:2', isByTime: true },
  topic: 'paid',
  isRefusal: true,
  sentBy: 'handler of topic placed',
  broker: 'kafka-2:9092',
};
const usual: Beat = {
  ...sampleBeat,
  vitals: {
    ...sampleBeat.vitals,
    checks: [
      {
        name: 'bus',
        ok: false,
        detail: 'down',
        critical: true,
        verdict: { kind: 'no-codec', group: 'billing', codec: 'Snappy' },
      },
    ],
    unmeasured: { heartbeat: true, cpu: true, memory: false, eventLoop: true, errors: true },
  },
  results: {
    count: 9,
    failed: 2,
    unknown: 1,
    status: 500,
    redirected: 1,
    refused: 3,
    unmatched: 1,
    routes: [{ route: 'GET /', n: 9, unknown: 1, total: 3, isStuck: true, failures }],
    waiting: [{ route: 'GET /', via: '', n: 2, ms: 4000 }],
    failedChecks: [{ name: 'bus', via: 'kafka://bus:9092' }],
    hurt: [{ of: 'GET /', outcome: 'failed', n: 1, sketch: 'AB' }],
    durations: [
      {
        of: 'GET /',
        ms: 9,
        from: 3,
        n: '8,0,1',
        failed: 1,
        unknown: 1,
        retried: 1,
        redirected: 1,
        refused: 2,
        status: 403,
        clients: 3,
        untimed: 1,
        busyMs: 2,
        uses: [{ to: 'redis://a:1', n: 2, ms: 3, poolMs: 1, waitMs: 2 }],
      },
    ],
    usage: {
      upMs: 5000,
      n: 9,
      ms: 9,
      busyMs: 2,
      cpuMs: 2,
      runQueueMs: 1,
      gcMs: 1,
      busiest: { route: 'GET /a', n: 1, ms: 2, busyMs: 3 },
    },
    operations: {
      upMs: 9,
      spanMs: 9,
      targets: [
        {
          to: 'postgres://db:5432',
          top: [{ of: 'SELECT a', n: 2, ms: 1.5, failed: 1, usualMs: 0.5, route: 'GET /a' }],
        },
      ],
    },
    errors: {
      upMs: 9,
      spanMs: 9,
      counts: [
        {
          of: 'UPDATE a',
          to: 'postgres://db:5432',
          n: 9,
          earlier: 20,
          errors: [
            {
              source: 'call',
              name: 'DatabaseError',
              code: '23514',
              message: 'violates check constraint',
              at: 'a.js:1',
              via: 'postgres://db:5432',
              operation: 'UPDATE a',
              isWrite: true,
              isCallFailure: true,
              n: 9,
              refused: { n: 1, status: 400 },
            },
          ],
        },
      ],
    },
    flows: {
      upMs: 9,
      spanMs: 9,
      inputs: [{ of: 'handler Payments.pay', topic: 'placed', n: 9, failed: 1, withError: 3 }],
      outputs: [{ topic: 'paid', of: 'handler Payments.pay', n: 8, afterError: 2 }],
      isTruncated: true,
    },
    jobs: [
      {
        of: 'job Invoices.send',
        ageMs: 9,
        runs: 2,
        startedMs: 1,
        isRunning: true,
        ended: { agoMs: 3, tookMs: 2, isFailed: false },
        schedule: { dueInMs: -1, nextInMs: 4, isInterval: true },
      },
    ],
    assignments: [
      {
        group: 'billing',
        kafka: 'MkU3OEVBNTcwNTJENDM2Qg',
        sessionMs: 30_000,
        isJoining: true,
        isTruncated: true,
        topics: [{ topic: 'placed', held: [0, 2], partitionCount: 4, handled: 90 }],
      },
    ],
    backlogs: [
      {
        group: 'billing',
        topic: 'placed',
        partition: 2,
        waitMs: 9000,
        records: 90,
        forMs: 12_000,
        isInherited: true,
        growth: { forMs: 9000, records: 80, handled: 20 },
        skew: { records: 110, others: 4 },
      },
    ],
    subscriptions: '1a2b3c',
    isEjected: true,
    peers: {
      outbound: [{ to: 'http://a:80', ips: ['10.0.0.1'], host: '1a2b3c', cluster: 'a', proxy: 'b:3128' }],
      inbound: [{ host: '1a2b3c', ips: ['[::1]'], n: 2 }],
    },
    calls: [
      {
        to: 'postgres://db:5432',
        destination: { name: 'seats.confirm', isTopic: true },
        peer: 'db:5432',
        n: 9,
        ms: 1.5,
        old: true,
        poolMs: 2,
        overdue: 2,
        slow: 3,
        queued: 1,
        step: 'lookup',
        troubled: [{ of: 'SELECT a', waiting: 2, ms: 900, route: 'GET /a', overtaken: 1, failed: 0 }],
        transactions: [{ route: '', ms: 4000, operations: ['LOCK a'], running: 'SELECT' }],
        holders: [{ route: 'GET /a', n: 2, of: 3, ms: 900, idle: 1, ended: 1 }],
        failures,
        isResolved: true,
        isBackground: true,
        local: { overdue: 1, failures },
      },
    ],
  },
  blockedAt: 'rateOf (tax.js:41)',
  stallGrowth: { bytes: 9, heapLimit: 10 },
  threadPool: { size: 4, waitMs: 900, filledBy: 'crypto', operation: 'pbkdf2' },
  hotFunction: { at: 'rateOf (tax.js:41)', library: 'lodash', share: 0.9 },
  hasIgnoredStop: true,
  turnedAway: [{ reason: 'no-token', streak: 6, streakMs: 9000, lastMs: 40, addresses: ['10.0.0.7'] }],
  shed: [{ service: 'shop', reason: 'memory', failed: 3, streak: 9, streakMs: 20_000, lastMs: 40, limit: 8000 }],
  runtime: { name: 'python', version: '3.13.1' },
  observes: ['work', 'calls'],
  uncounted: [{ kind: 'package', name: 'socket.io' }],
  environment: { node: '24.1.0', libraries: 'pg@8.1.0', unobserved: 'jobs', variables: 'A B+', isTruncated: true },
  nearLimits: [{ resource: 'heap', used: 9, limit: 10 }],
};
const figures = { count: 9, failed: 2, latencyMs: 1 };
const reporting: Beat = {
  ...usual,
  unreached: sampleReportingBeat.unreached,
  faulted: [
    {
      nodeId: 'a',
      incarnation: 1,
      why: 'errors',
      windowMs: 1,
      status: 500,
      ...figures,
      peers: { members: 1, ...figures },
    },
  ],
};

/** The paths of the fields of `schema` that `value` lacks. */
function missingIn(value: unknown, schema: unknown, path: string): string[] {
  if (value === undefined) return [path];
  if (schema instanceof z.ZodOptional) return missingIn(value, schema.unwrap(), path);
  if (schema instanceof z.ZodArray) return missingIn((value as unknown[])[0], schema.element, `${path}[]`);
  if (!(schema instanceof z.ZodObject)) return [];
  return Object.entries(schema.shape).flatMap(([name, field]) =>
    missingIn((value as Record<string, unknown>)[name], field, `${path}.${name}`),
  );
}

test('the beats of this file have every field of the schema', () => {
  expect(missingIn(reporting, beatSchema, 'beat')).toEqual([]);
  expect(missingIn(usual, beatSchema, 'beat')).toEqual(['beat.unreached', 'beat.faulted']);
});

test.each(Object.entries({ usual, reporting }))('no form loses a field of the %s beat', (_, beat) => {
  const decoder = new BeatDecoder();
  // The second compact beat is read with the description that the first one brought.
  const read = [decodeBeat(encodeBeat(beat)), ...[1, 2].map(() => decoder.decode(encodeCompactBeat(beat)))];
  expect(read).toEqual(read.map(() => ({ kind: 'ok', value: beat })));
});
