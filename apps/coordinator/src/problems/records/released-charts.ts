/** The charts that releases up to 2.0 kept of the last fifty problems, all in one file. They move into the records. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Performance, performanceSchema } from '@muster/contracts';
import { z } from 'zod';
import { JsonLinesFile } from '../../reports/json-lines-file.js';
import type { ProblemIdentity } from './record-files.js';

const FILE = new JsonLinesFile(
  { kind: 'muster-snapshots', format: 1 },
  z.object({ id: z.string(), performance: performanceSchema }),
);

export class ReleasedCharts {
  private readonly path: string;
  private byId = new Map<string, Performance>();

  constructor(coordinatorFolder: string) {
    this.path = join(coordinatorFolder, 'performance', 'snapshots.gz');
  }

  async open(): Promise<void> {
    this.byId = new Map((await FILE.read(this.path)).map(({ id, performance }) => [id, performance]));
  }

  of({ key, openedAtUnixMs }: ProblemIdentity): Performance | undefined {
    return this.byId.get(`${openedAtUnixMs} ${key}`);
  }

  async remove(): Promise<void> {
    if (this.byId.size > 0) await rm(this.path, { force: true });
    this.byId.clear();
  }
}
