/** Baselines on disk: gzip, with a line of JSON for each service. A file that is lost or damaged costs the learning time. */
import { createReadStream, createWriteStream } from 'node:fs';
import { rename } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { BUCKETS, serviceSchema, TARGET_LENGTH_MAX } from '@muster/contracts';
import type { StoredBaselines } from '@muster/reports';
import { z } from 'zod';

const HEADER = '{"kind":"muster-baselines","format":1}';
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
const lineSchema = z.object({
  service: serviceSchema,
  learnedMs: sum,
  load: totalsSchema,
  series: z.array(z.object({ name, idleMs: sum, usual: totalsSchema })),
});

/** Empty without a file. Throws if it is damaged, or of a later format. */
export async function readBaselines(path: string): Promise<StoredBaselines[]> {
  const content = await pipeline(createReadStream(path), createGunzip(), text).catch((error: NodeJS.ErrnoException) =>
    error.code === 'ENOENT' ? HEADER : Promise.reject(error),
  );
  const [header, ...lines] = content.split('\n');
  if (header !== HEADER) throw new Error('its format is not known');
  return lines.map((line) => lineSchema.parse(JSON.parse(line)));
}

const rounded = (_: string, value: unknown): unknown =>
  typeof value === 'number' ? Math.round(100 * value) / 100 : value;

/** One service at a time, so that a large fleet does not block the event loop. */
export async function writeBaselines(path: string, all: Iterable<StoredBaselines>): Promise<void> {
  function* lines(): Generator<string> {
    yield HEADER;
    for (const one of all) yield `\n${JSON.stringify(one, rounded)}`;
  }
  await pipeline(lines, createGzip(), createWriteStream(`${path}.new`, { mode: 0o600, flush: true }));
  await rename(`${path}.new`, path);
}
