/**
 * The records of closed problems on disk: one file for each problem, and one for its charts. The name of a file holds
 * all that is needed to find a record or to let it expire, so a start reads none of them.
 */
import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Performance, performanceSchema, type Problem, problemSchema } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { hasPaged, type RecordSummary } from '@muster/problems';
import { JsonLinesFile } from '../../reports/json-lines-file.js';

const PROBLEM = new JsonLinesFile<Problem>({ kind: 'muster-problem', format: 1 }, problemSchema);
/** The file is empty if the problem has no figures. */
const CHARTS = new JsonLinesFile<Performance>({ kind: 'muster-problem-charts', format: 1 }, performanceSchema);
const NAME = /^((\d+)-(\d+)-([\da-z]+)-(paged|warning))\.(problem|charts)\.gz$/;

export type ProblemIdentity = Pick<Problem, 'key' | 'openedAtUnixMs'>;

export interface RecordEntry extends RecordSummary {
  readonly stem: string;
  readonly keyHash: string;
  readonly openedAtUnixMs: number;
  readonly problemBytes: number;
  /** Null until the charts are taken. */
  readonly chartsBytes: number | null;
}

export const hashKey = (key: string): string => fnv1a(key).toString(36);
export const idOf = ({ key, openedAtUnixMs }: ProblemIdentity): string => `${openedAtUnixMs}-${hashKey(key)}`;

export class RecordFiles {
  private readonly byId = new Map<string, RecordEntry>();

  constructor(private readonly folder: string) {}

  get entries(): RecordEntry[] {
    return [...this.byId.values()];
  }

  entryOf(problem: ProblemIdentity): RecordEntry | undefined {
    return this.byId.get(idOf(problem));
  }

  /** Lists the folder, and removes what an interrupted write has left. */
  async open(): Promise<void> {
    const names = await readdir(this.folder).catch((error: NodeJS.ErrnoException) =>
      error.code === 'ENOENT' ? [] : Promise.reject(error),
    );
    await Promise.all(names.map((name) => (name.endsWith('.new') ? rm(join(this.folder, name)) : this.note(name))));
  }

  async readProblem({ stem }: RecordEntry): Promise<Problem | undefined> {
    return (await PROBLEM.read(join(this.folder, `${stem}.problem.gz`)))[0];
  }

  async readCharts({ stem }: RecordEntry): Promise<Performance | undefined> {
    return (await CHARTS.read(join(this.folder, `${stem}.charts.gz`)))[0];
  }

  async writeProblem(problem: Problem): Promise<void> {
    const stem = `${problem.closedAtUnixMs ?? 0}-${idOf(problem)}-${hasPaged(problem) ? 'paged' : 'warning'}`;
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    await PROBLEM.write(join(this.folder, `${stem}.problem.gz`), [problem]);
    await this.note(`${stem}.problem.gz`);
  }

  async writeCharts({ stem }: RecordEntry, charts: Performance | undefined): Promise<void> {
    await CHARTS.write(join(this.folder, `${stem}.charts.gz`), charts === undefined ? [] : [charts]);
    await this.note(`${stem}.charts.gz`);
  }

  async remove({ stem, openedAtUnixMs, keyHash }: RecordEntry): Promise<void> {
    for (const part of ['charts', 'problem']) await rm(join(this.folder, `${stem}.${part}.gz`), { force: true });
    this.byId.delete(`${openedAtUnixMs}-${keyHash}`);
  }

  private async note(name: string): Promise<void> {
    const [, stem, closed, opened, keyHash = '', rank, part] = NAME.exec(name) ?? [];
    if (stem === undefined) return;
    const { size } = await stat(join(this.folder, name));
    const id = `${opened}-${keyHash}`;
    const known = this.byId.get(id);
    const problemBytes = part === 'problem' ? size : (known?.problemBytes ?? 0);
    const chartsBytes = part === 'charts' ? size : (known?.chartsBytes ?? null);
    this.byId.set(id, {
      stem,
      keyHash,
      openedAtUnixMs: Number(opened),
      closedAtUnixMs: Number(closed),
      hasPaged: rank === 'paged',
      problemBytes,
      chartsBytes,
      bytes: problemBytes + (chartsBytes ?? 0),
    });
  }
}
