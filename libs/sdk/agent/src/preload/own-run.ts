/**
 * Reports this process as the run of a job, for as long as it may be such a run. A thread keeps reporting that the
 * process still runs, so that a kill is noticed. That thread never keeps the process alive.
 */
import { hostname } from 'node:os';
import type { Worker } from 'node:worker_threads';
import type { Ending } from '@muster/contracts';
import { sendExitAndWait } from '../engine/engine-host.js';
import { startWorker } from '../engine/start-worker.js';
import { findDeclaredJob, findManualJob, type JobIdentity, nameJobAfterFile } from '../exits/job-names.js';
import { runDeliveryOf, runOf, senderOfRun } from '../exits/run-reports.js';
import { failedStartOf, type Sender } from '../exits/sender.js';
import type { Undo } from '../hooks/guards.js';
import { isEmitWrapped, onProcess } from '../hooks/process-events.js';
import { valueOf } from '../identity/variables.js';
import { agentOptionsOf } from './agent-options.js';
import type { Program } from './program.js';
import { settingsOf } from './settings.js';
import { isVisitor } from './visitor.js';

/**
 * Says what a process has shown of itself so far. `none` means that it cannot be the run of a job, and the contract
 * `Run` explains the other values.
 */
export type Signs = 'script' | 'named' | 'server' | 'none';

/** The report of a successful run delays its exit by at most this long, and only if the cluster does not answer. */
const GOOD_END_MS_MAX = 1000;

export class OwnRun {
  private reporting: { readonly worker: Worker; readonly sender: Sender; readonly identity: JobIdentity } | undefined;
  private stopSignal: string | undefined;

  constructor(
    private readonly program: Program,
    private readonly readSigns: () => Signs,
  ) {}

  get declared(): JobIdentity | undefined {
    return findDeclaredJob(process.env, hostname());
  }

  /**
   * Notes a stop signal that the program handles. An unhandled signal ends the program silently, as without an agent.
   */
  observeStops(): Undo[] {
    if (!isEmitWrapped()) return [];
    return ['SIGTERM', 'SIGINT'].map((signal) => onProcess(signal, () => (this.stopSignal = signal)));
  }

  /**
   * Starts the thread that reports the run, and throws if a setting is wrong. A program that looks like a server starts
   * no thread, because it is about to join.
   */
  begin(): void {
    const identity = this.identify();
    if (this.reporting !== undefined || identity === undefined || identity.evidence === 'server') return;
    const sender = this.makeSender(identity);
    const worker = startWorker({ kind: 'run', ...runDeliveryOf(sender, identity, { state: 'running' }) });
    worker.on('error', () => undefined).unref();
    this.reporting = { worker, sender, identity };
  }

  /** Takes the reports of the run back, because the process has turned out not to be a job. */
  withdraw(): void {
    if (this.reporting === undefined) return;
    const { worker, sender, identity } = this.reporting;
    this.reporting = undefined;
    sendExitAndWait(runDeliveryOf(sender, identity, { state: 'withdrawn' }), worker, 0);
  }

  /** Reports the end of the run, or returns false if the process is no run. `failure` describes an unanswered call. */
  end(exit: Ending, failure: Partial<Ending> | undefined): boolean {
    const identity = this.identify();
    if (identity === undefined) return false;
    const { worker = null, sender = this.makeSender(identity) } = this.reporting ?? {};
    const ending = { ...exit, ...failure };
    const mayBeService = identity.evidence === 'named' || identity.evidence === 'server';
    // A possible service reports a failed start, because only coordinators know from earlier runs whether it is a job.
    if (mayBeService && (ending.code !== 0 || failure !== undefined)) {
      sendExitAndWait(failedStartOf(sender, { ...ending, run: runOf(identity) }), worker);
      return true;
    }
    const last = runDeliveryOf(sender, identity, { state: 'ended', ending: { ...ending, signal: this.stopSignal } });
    sendExitAndWait(last, worker, ending.code === 0 ? GOOD_END_MS_MAX : undefined);
    return true;
  }

  /**
   * Returns the job that this process runs. A forked helper or a health check is no job, but part of another program.
   */
  private identify(): JobIdentity | undefined {
    const { declared, program } = this;
    if (declared !== undefined) return declared;
    const evidence = this.readSigns();
    const isMeantToJoin = valueOf(process.env, 'MUSTER_JOIN') === 'start';
    if (evidence === 'none' || isMeantToJoin || program.kind !== 'application') return undefined;
    if (process.send !== undefined || isVisitor()) return undefined;
    return { job: findManualJob(process.env, hostname()) ?? nameJobAfterFile(program.path ?? program.file), evidence };
  }

  /** Builds the sender of the reports. If nothing names the job's service, the job is a service of its own. */
  private makeSender({ job }: JobIdentity): Sender {
    const { program } = this;
    return senderOfRun(agentOptionsOf(settingsOf(process.env, { ...program, name: program.name ?? job })));
  }
}
