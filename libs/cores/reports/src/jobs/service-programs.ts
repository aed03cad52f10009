/**
 * This file holds the programs of one service that are meant to end, and decides which processes are runs of them. A
 * process that fails before it listens may as well be a server that crashes at its start.
 */
import type { Beat, ExitReport, JobStatus, RunReport } from '@muster/contracts';
import { computeAgeMs } from '../releases/starts.js';
import type { MissedJob } from './job.js';
import { type FailedProgram, isCertainJob, Program, type StoredProgram } from './program.js';

export interface StoredPrograms {
  readonly programs: readonly StoredProgram[];
  readonly crashedAtStart?: string | undefined;
}

/** Further programs of a service are not watched. */
const PROGRAMS_MAX = 100;
/** This stands for the name of a job if the process that has crashed cannot have been one. */
const NO_JOB = '';

export class ServicePrograms {
  private readonly programs = new Map<string, Program>();
  /** This is the job of which the process that last crashed at its start may have been a run. */
  private crashedAtStart: string | undefined;
  /** Maps the name of a supposed job to the time at which it has turned out to be a server. */
  private readonly servedFromUnixMs = new Map<string, number>();

  constructor(private readonly onFull: () => void = () => undefined) {}

  get size(): number {
    return this.programs.size;
  }

  get stored(): StoredPrograms | undefined {
    const { size, crashedAtStart } = this;
    if (size === 0 && crashedAtStart === undefined) return undefined;
    return { programs: this.all.map(({ stored }) => stored), crashedAtStart };
  }

  /** True if a process has crashed at its start, and no member has started since. */
  get hasCrashedAtStart(): boolean {
    return this.crashedAtStart !== undefined;
  }

  get all(): Program[] {
    return [...this.programs.values()];
  }

  restore({ programs, crashedAtStart }: StoredPrograms): void {
    for (const stored of programs.slice(0, PROGRAMS_MAX)) this.programs.set(stored.name, new Program(stored));
    this.crashedAtStart = crashedAtStart;
  }

  list(): JobStatus[] {
    return this.all.map(({ status }) => status);
  }

  listMissed(nowUnixMs: number): MissedJob[] {
    return this.all.flatMap((program) => program.findMiss(nowUnixMs) ?? []);
  }

  listFailed(nowUnixMs: number): FailedProgram[] {
    return this.all.flatMap((program) => program.findFailure(nowUnixMs) ?? []);
  }

  /** True if a good run or a member of that program has begun after the time of a failure. */
  isMended(name: string, failedAtUnixMs: number): boolean {
    const isServed = (this.servedFromUnixMs.get(name) ?? -Infinity) >= failedAtUnixMs;
    return isServed || this.programs.get(name)?.isWellSince(failedAtUnixMs) === true;
  }

  /** True if what crashed at its start has since had a good run. If that crash was not seen, any good run counts. */
  isStartMended(crashedAtUnixMs: number): boolean {
    const names = this.crashedAtStart === undefined ? [...this.programs.keys()] : [this.crashedAtStart];
    return names.some((name) => this.isMended(name, crashedAtUnixMs));
  }

  /**
   * True if a process that has failed before it listened was the run of a job. `mainFiles` are those of the members of
   * the service, with undefined for a member that names none.
   */
  isRun({ run, tags }: ExitReport, mainFiles: readonly (string | undefined)[]): boolean {
    if (run === undefined) return false;
    const isKnown = this.programs.get(run.job)?.isKnown === true;
    const mainFile = tags?.['muster-program'];
    if (run.evidence !== 'named') return isKnown && !mainFiles.includes(mainFile);
    const isOtherProgram = (ofMember: string | undefined): boolean => ofMember !== undefined && ofMember !== mainFile;
    return isKnown || (mainFile !== undefined && mainFiles.length > 0 && mainFiles.every(isOtherProgram));
  }

  noteCrashAtStart({ run }: ExitReport): void {
    this.crashedAtStart = run?.job ?? NO_JOB;
  }

  /**
   * Takes the report of a process that may be a run. A process that has yet to end, or is asked to stop, may be a worker
   * without a port, so it counts only if its program is known as a job.
   */
  take(report: RunReport, nowMs: number, nowUnixMs: number): void {
    const { run, ending } = report;
    const known = this.programs.get(run.job);
    const hasEndedByItself = ending !== undefined && ending.signal === undefined;
    const counts = isCertainJob(run) || hasEndedByItself || known?.isKnown === true;
    if (!counts) return;
    if (known === undefined && this.size >= PROGRAMS_MAX) return this.onFull();
    const program = known ?? Program.named(run.job);
    this.programs.set(run.job, program);
    this.servedFromUnixMs.delete(run.job);
    program.take(report, nowMs, nowUnixMs);
  }

  /** A member shows that its program is no job, if that program has only been supposed to be one, and has failed. */
  takeBeat(beat: Beat, nowUnixMs: number): void {
    if (beat.seq === 1) this.crashedAtStart = undefined;
    for (const [name, program] of this.programs) {
      if (!program.isServedBy(beat.tags['muster-program'], nowUnixMs - computeAgeMs(beat))) continue;
      this.programs.delete(name);
      if (this.servedFromUnixMs.size >= PROGRAMS_MAX) this.servedFromUnixMs.clear();
      this.servedFromUnixMs.set(name, nowUnixMs);
    }
  }

  judge(nowUnixMs: number): void {
    for (const [name, program] of this.programs) {
      program.judge(nowUnixMs);
      if (program.isForgotten(nowUnixMs)) this.programs.delete(name);
    }
  }
}
