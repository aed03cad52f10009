/** The history of performance on disk: a file for each ten minutes, and one for annotations. */
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Annotations, PerformanceHistory, Slot } from '@muster/charts';
import { errorKindSchema, rolloutMarkSchema } from '@muster/contracts';
import { z } from 'zod';
import { JsonLinesFile } from './json-lines-file.js';

const BLOCK = new JsonLinesFile<Slot>(
  { kind: 'muster-performance', format: 1 },
  z.object({
    table: z.string(),
    atUnixMs: z.int(),
    stepMs: z.int().min(1),
    bytes: z.string().transform((text) => new Uint8Array(Buffer.from(text, 'base64'))),
  }),
  (slot) => JSON.stringify({ ...slot, bytes: Buffer.from(slot.bytes).toString('base64') }),
);
const ANNOTATIONS = new JsonLinesFile<Annotations>(
  { kind: 'muster-annotations', format: 1 },
  z.object({
    key: z.string(),
    errors: z.array(errorKindSchema.extend({ kind: z.string() })),
    rollouts: z.array(rolloutMarkSchema),
  }),
);

export class PerformanceFiles {
  /** A cluster whose members report no work writes nothing. */
  private isUsed = false;

  constructor(
    private readonly folder: string,
    private readonly history: PerformanceHistory,
  ) {}

  /** Reads every file that it can, and then throws if there was another. */
  async restore(): Promise<void> {
    const names = await readdir(this.folder).catch((error: NodeJS.ErrnoException) =>
      error.code === 'ENOENT' ? [] : Promise.reject(error),
    );
    const errors: unknown[] = [];
    this.isUsed = names.length > 0;
    for (const name of names.sort((a, b) => (a < b ? 1 : -1)))
      await this.read(name).catch((error: unknown) => errors.push(error));
    if (errors.length > 0) throw errors[0];
  }

  async save(hasWork: boolean): Promise<void> {
    const { history, folder } = this;
    const { series, annotations } = history;
    if (!(this.isUsed ||= hasWork || annotations.size > 0)) return;
    await mkdir(folder, { recursive: true, mode: 0o700 });
    // The oldest first, so that a full disk gets room.
    for (const atUnixMs of [...series.changed].sort((a, b) => a - b)) {
      const [path, slots] = [join(folder, `${atUnixMs}.gz`), series.block(atUnixMs)];
      series.changed.delete(atUnixMs);
      await (slots.length === 0 ? rm(path, { force: true }) : BLOCK.write(path, slots)).catch((error: unknown) => {
        series.changed.add(atUnixMs);
        throw error;
      });
    }
    await ANNOTATIONS.write(join(folder, 'annotations.gz'), history.storedAnnotations());
  }

  private async read(name: string): Promise<void> {
    const [path, { series, annotations }] = [join(this.folder, name), this.history];
    if (name.endsWith('.gz.new')) await rm(path);
    if (name === 'annotations.gz') for (const one of await ANNOTATIONS.read(path)) annotations.set(one.key, one);
    if (!/^\d+\.gz$/.test(name)) return;
    const slots = await BLOCK.read(path).catch((error: unknown) => {
      // The next save replaces or removes it.
      series.changed.add(parseInt(name));
      throw error;
    });
    for (const slot of slots) series.restore(slot);
  }
}
