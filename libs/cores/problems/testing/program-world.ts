/** Plays the runs of a program that is meant to end, as its agent reports them. */
import type { Ending, ExitReport, RunReport } from '@muster/contracts';
import { World } from './world.js';

export const GOOD: Ending = { cause: 'exit', code: 0 };
export const THROWN: Ending = { cause: 'exception', code: 1, error: 'Error: the tax table is empty' };

export class ProgramWorld extends World {
  tags: Record<string, string> = { 'muster-program': 'invoices.js' };
  /** The host of the next run. The pods of a CronJob have names of their own. */
  host = 'app-1';
  private count = 0;

  constructor(public evidence = 'declared') {
    super();
  }

  /** Starts a run, and lets it report for that time. Without an ending, it then falls silent. */
  play(ending: Ending | undefined, seconds = 0): void {
    const process = {
      nodeId: `invoices-${this.evidence === 'scheduled' ? this.count + 1 : this.host}`,
      service: 'billing',
      incarnation: ++this.count,
      tags: this.tags,
    };
    const describe = (ageMs: number): RunReport['run'] => ({ job: 'invoices', evidence: this.evidence, ageMs });
    for (let second = 0; second < seconds; second += 5) {
      this.tell({ ...process, run: describe(1000 * second), state: 'running' });
      this.run(5, 5);
    }
    const run = describe(1000 * seconds + 200);
    const mayBeService = this.evidence === 'named' || this.evidence === 'server';
    if (ending === undefined) return;
    if (mayBeService && ending.code !== 0) this.crash({ ...process, ...ending, run });
    else this.tell({ ...process, run, state: 'ended', ending });
  }

  /** Lets a process of the service crash at its start. */
  crash(fields: Partial<ExitReport> = {}): void {
    const process = { nodeId: 'billing-new', service: 'billing', incarnation: ++this.count };
    const { nowUnixMs } = this;
    this.take({
      kind: 'exit',
      nowMs: nowUnixMs,
      nowUnixMs,
      exit: { ...process, ...THROWN, isAtStart: true, ...fields },
    });
  }

  tell(run: RunReport): void {
    this.take({ kind: 'run', nowMs: this.nowUnixMs, nowUnixMs: this.nowUnixMs, run });
  }

  /** Adds a member that has just started. */
  serve(mainFile: string): void {
    const [nodeId = ''] = this.add('billing', 1, { tags: { 'muster-program': mainFile } });
    this.report(nodeId, { seq: 1 });
    this.run(1);
    this.report(nodeId, {});
  }

  /** Simulates a leader that knows only the stored problems and, unless it has lost them, the saved baselines. */
  restart(hasBaselines = true): void {
    const { baselines } = this.reports;
    const saved = JSON.parse(JSON.stringify([...baselines.stored(this.nowUnixMs)]));
    baselines.services.clear();
    this.nowUnixMs += 10_000;
    // Crashes are kept only in memory, and a view from the far future lets them expire.
    this.reports.view(Infinity);
    for (const stored of hasBaselines ? saved : []) this.take({ kind: 'baselines', nowMs: this.nowUnixMs, stored });
    this.elect();
  }
}

export function failRun(): ProgramWorld {
  const world = new ProgramWorld();
  world.play(THROWN);
  world.run(30);
  return world;
}
