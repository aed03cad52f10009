/**
 * Reports this process as the run of a job, for as long as it may be one. A thread says that it still runs, so that a
 * kill is noticed. That thread never keeps the process alive.
 */
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import type { Worker } from 'node:worker_threads';
import type { Ending } from '@muster/contracts';
import { sendExitAndWait } from '../engine/engine-host.js';
import { startWorker } from '../engine/start-worker.js';
import { findDeclaredJob, type JobIdentity, nameJobAfterFile } from '../exits/job-names.js';
import { runDeliveryOf, runOf, senderOfRun } from '../exits/run-reports.js';
import { failedStartOf, type Sender } from '../exits/sender.js';
import { safely, type Undo } from '../hooks/guards.js';
import { isEmitWrapped, onProcess } from '../hooks/process-events.js';
import { valueOf } from '../identity/variables.js';
import { agentOptionsOf } from './agent-options.js';
import type { Program } from './program.js';
import { settingsOf } from './settings.js';

/** What a process has shown so far. The contract of a run explains the values, and `none` cannot be a run. */
export type Signs = 'script' | 'named' | 'server' | 'none';

/** The longest delay of a good run's exit, which it takes only if the cluster does not answer. */
const GOOD_END_MS_MAX = 1000;

/** True for a process that `docker exec` or an exec probe has started in a container, at most by way of one shell. */
function isVisitor(): boolean {
  if (process.pid === 1 || process.ppid === 1) return false;
  if (process.ppid === 0) return true;
  return /^\d+ \((?:ba|da|a)?sh\) \S 0 /.test(safely(() => readFileSync(`/proc/${process.ppid}/stat`, 'utf8')) ?? '');
}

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

  /** Only a signal that the program handles is seen. Any other ends it without a word, as it would without an agent. */
  observeStops(): Undo[] {
    if (!isEmitWrapped()) return [];
    return ['SIGTERM', 'SIGINT'].map((signal) => onProcess(signal, () => (this.stopSignal = signal)));
  }

  /** Throws if a setting is wrong. A program that looks like a server starts no thread, because it is about to join. */
  begin(): void {
    const identity = this.identify();
    if (this.reporting !== undefined || identity === undefined || identity.evidence === 'server') return;
    const sender = this.makeSender(identity);
    const worker = startWorker({ kind: 'run', ...runDeliveryOf(sender, identity, { state: 'running' }) });
    worker.on('error', () => undefined).unref();
    this.reporting = { worker, sender, identity };
  }

  /** The process has turned out to be something else. */
  withdraw(): void {
    if (this.reporting === undefined) return;
    const { worker, sender, identity } = this.reporting;
    this.reporting = undefined;
    sendExitAndWait(runDeliveryOf(sender, identity, { state: 'withdrawn' }), worker, 0);
  }

  /** Reports the end, and returns false if the process is no run. `failure` is that of a call without an answer. */
  end(exit: Ending, failure: Partial<Ending> | undefined): boolean {
    const identity = this.identify();
    if (identity === undefined) return false;
    const { worker = null, sender = this.makeSender(identity) } = this.reporting ?? {};
    const ending = { ...exit, ...failure };
    const mayBeService = identity.evidence === 'named' || identity.evidence === 'server';
    // Only the coordinators know whether earlier runs have shown that such a program is a job.
    if (mayBeService && (ending.code !== 0 || failure !== undefined)) {
      sendExitAndWait(failedStartOf(sender, { ...ending, run: runOf(identity) }), worker);
      return true;
    }
    const last = runDeliveryOf(sender, identity, { state: 'ended', ending: { ...ending, signal: this.stopSignal } });
    sendExitAndWait(last, worker, ending.code === 0 ? GOOD_END_MS_MAX : undefined);
    return true;
  }

  /** A forked helper and a health check end too, but they are parts of another program. */
  private identify(): JobIdentity | undefined {
    const { declared, program } = this;
    if (declared !== undefined) return declared;
    const evidence = this.readSigns();
    const isMeantToJoin = valueOf(process.env, 'MUSTER_JOIN') === 'start';
    if (evidence === 'none' || isMeantToJoin || program.kind !== 'application') return undefined;
    if (process.send !== undefined || isVisitor()) return undefined;
    return { job: nameJobAfterFile(program.path ?? program.file), evidence };
  }

  /** A job that nothing else names is a service of its own. */
  private makeSender({ job }: JobIdentity): Sender {
    const { program } = this;
    return senderOfRun(agentOptionsOf(settingsOf(process.env, { ...program, name: program.name ?? job })));
  }
}
