/** Baselines on disk: a line for each service. A file that is lost or damaged costs the learning time. */
import { BUCKETS, type Exit, exitSchema, serviceSchema, TARGET_LENGTH_MAX } from '@muster/contracts';
import type { StoredBaselines } from '@muster/reports';
import { readExit, writeExit } from '@muster/upgrade';
import { z } from 'zod';
import { JsonLinesFile } from './json-lines-file.js';

const sum = z.number().min(0);
const name = z.string().max(TARGET_LENGTH_MAX);
const totalsSchema = z
  .object({
    n: sum,
    ms: sum,
    busyMs: sum,
    spanMs: sum,
    cpuMs: sum,
    runQueueMs: sum,
    gcMs: sum,
    counts: z.array(sum).max(BUCKETS.count),
    uses: z.array(z.object({ to: name, n: sum, ms: sum, poolMs: sum, waitMs: sum })).optional(),
  })
  .transform(({ uses, ...rest }) => ({ ...rest, uses }));
const periodSchema = z.object({ count: sum, failed: sum, ms: sum });
const failuresSchema = z.object({
  usual: periodSchema,
  held: z.array(periodSchema),
  risenMs: sum,
  toldShare: sum,
  errors: z.array(z.int()),
});
const usualClientsSchema = z.object({ count: sum, clients: sum });
const outcomesSchema = z.object({
  failures: failuresSchema,
  answers: z.object({ ms: sum, succeeded: sum, redirected: sum, refused: sum, failed: sum, stray: sum }).optional(),
  steadiness: z.object({ unprovenMs: sum, longestGapMs: sum, leastPerMille: sum }).optional(),
  visitSize: sum.optional(),
  clients: z.object({ failed: usualClientsSchema, refused: usualClientsSchema }).optional(),
});
const trafficSchema = z.object({ floors: z.array(sum), slotMs: sum });
const errorSeriesSchema = z.object({
  of: name,
  to: name.optional(),
  count: sum,
  kinds: z.array(z.object({ id: z.string(), count: sum })),
});
const flowsSchema = z.object({
  inputs: z.array(z.object({ input: name, taken: sum, ms: z.number().positive(), flowedMs: sum })),
  topics: z.array(
    z.object({
      topic: name,
      sources: z.array(z.object({ input: name, taken: sum, sent: sum, sentAnywhere: sum })),
      steadyMs: sum,
      mayBeBatch: z.boolean(),
      longestGap: sum,
    }),
  ),
  deadLetters: z.array(z.object({ from: name, failures: failuresSchema })).optional(),
});
const unixMs = z.number();
const jobSchema = z.object({
  name,
  seenAtUnixMs: unixMs,
  firstStartUnixMs: unixMs.optional(),
  startedAtUnixMs: unixMs.optional(),
  ended: z.object({ atUnixMs: unixMs, tookMs: sum, isFailed: z.boolean() }).optional(),
  dueAtUnixMs: unixMs.optional(),
  goodRuns: z.object({ count: sum, longestMs: sum, longestAtUnixMs: unixMs }).optional(),
  isMissed: z.boolean(),
  learned: z.object({ stretches: z.array(z.tuple([unixMs, unixMs])), pausesMs: z.array(sum) }).optional(),
});
const failedRunsSchema = z
  .object({
    count: sum,
    firstAtUnixMs: unixMs,
    atUnixMs: unixMs,
    nodeId: z.string(),
    lastWords: z.string(),
    exit: exitSchema.optional(),
    paging: z.string().optional(),
  })
  .transform(({ lastWords, exit, ...runs }) => ({ ...runs, lastWords: exit ?? readExit(lastWords) }));
const programSchema = z.object({
  name,
  isCertain: z.boolean(),
  isScheduled: z.boolean(),
  mainFile: z.string().optional(),
  wellFromUnixMs: unixMs.optional(),
  release: z.string().optional(),
  firstOfRelease: z.array(z.boolean()),
  failed: failedRunsSchema.optional(),
  hosts: z
    .array(
      z.object({
        nodeId: z.string(),
        runCount: sum,
        atUnixMs: unixMs,
        wellFromUnixMs: unixMs.optional(),
        failed: failedRunsSchema.optional(),
      }),
    )
    .optional(),
  job: jobSchema,
});
const lineSchema = z.object({
  service: serviceSchema,
  learnedMs: sum,
  load: totalsSchema,
  series: z.array(z.object({ name, idleMs: sum, usual: totalsSchema, outcomes: outcomesSchema.optional() })),
  outcomes: z.object({ all: outcomesSchema, hosts: failuresSchema, traffic: trafficSchema }).optional(),
  errors: z.array(errorSeriesSchema).optional(),
  flows: flowsSchema.optional(),
  jobs: z.array(jobSchema).optional(),
  programs: z.object({ programs: z.array(programSchema), crashedAtStart: name.optional() }).optional(),
});

/** Rounds numbers. Last words are also written as a sentence, without which release 2.0 would discard the file. */
function stored(_: string, value: unknown): unknown {
  if (typeof value === 'number') return Math.round(100 * value) / 100;
  if (typeof value !== 'object' || value === null || !('lastWords' in value)) return value;
  const exit = value.lastWords as Exit;
  return { ...value, lastWords: writeExit(exit), exit };
}

export const BASELINES = new JsonLinesFile<StoredBaselines>(
  { kind: 'muster-baselines', format: 1 },
  lineSchema,
  (one) => JSON.stringify(one, stored),
);
