/**
 * The main thread's interface to a Raft member: it proposes, reads and applies. Raft itself runs in a worker thread, so
 * that a busy main thread delays no heartbeat.
 *
 * Every request has a timeout. A proposal resolves with the local state machine's result.
 */
import { messageOf, systemTimers, type Timers } from '@muster/base';
import type { ConfigChange, PeerId } from '@muster/raft';
import {
  agedAt,
  type AgedPulse,
  type Applied,
  type Peers,
  RaftUnavailable,
  type Role,
  STATE_VERSION_MAX,
  type StateMachine,
} from '@muster/raft-group';
import type { Credentials } from '../transport/channel.js';
import type { AppliedEntry, FromLoop, LoopSetup, NodeStatus, Refusal, ToLoop } from './messages.js';
import { type RaftThread, type ThreadListener, WorkerThread } from './raft-thread.js';
import { ReadsToApply } from './reads-to-apply.js';
import { firstRequestId } from './request-ids.js';
import { SnapshotPolicy } from './snapshot-policy.js';
import { takeSnapshot } from './snapshot-taking.js';

export type NodeOptions = Omit<
  LoopSetup,
  | 'tickMs'
  | 'electionTicks'
  | 'heartbeatTicks'
  | 'keepEntries'
  | 'lowWaterBytes'
  | 'unappliedMax'
  | 'tls'
  | 'advertise'
  | 'stateVersionMax'
> &
  Partial<LoopSetup> & {
    /** Applied entries after which a snapshot is made. Count. Default 10000. */
    readonly snapshotEntries?: number;
    /** Bytes of applied entries that also trigger a snapshot. Default 64 MiB. */
    readonly snapshotBytes?: number;
    readonly onRole?: (role: Role) => void;
    readonly onAddress?: (nodeId: PeerId, address: string) => void;
    readonly onWarning?: (text: string) => void;
    /** The member has stopped permanently. Restart the process to reload its state. */
    readonly onFailed: (text: string) => void;
  };

export interface NodePlatform {
  readonly timers: Timers;
  startThread(setup: LoopSetup, listener: ThreadListener): RaftThread;
}

export const WORKER_PLATFORM: NodePlatform = {
  timers: systemTimers,
  startThread: (setup, listener) => new WorkerThread(setup, listener),
};

interface TakenSnapshot {
  readonly index: number;
  readonly data: Uint8Array;
}

interface PendingRequest {
  readonly done: (value: never) => void;
  readonly failed: (error: Error) => void;
  readonly timer: { cancel(): void };
  index: number;
  term: number;
}

/** 10 ms a tick: heartbeats every 50 ms, elections after 0.5 to 1 s of silence. */
const DEFAULTS = {
  tickMs: 10,
  heartbeatTicks: 5,
  electionTicks: 50,
  keepEntries: 5000,
  lowWaterBytes: 64 * 1024 * 1024,
  unappliedMax: 200_000,
  tls: null,
  advertise: null,
  stateVersionMax: STATE_VERSION_MAX,
};
const SNAPSHOT_ENTRIES = 10_000;
const SNAPSHOT_BYTES = 64 * 1024 * 1024;
const READ_AGAIN_MS = 25;
const TIMEOUT_MS = 5000;
/** Progress is reported after this share of `unappliedMax`, because each report wakes the Raft thread. */
const APPLIED_SHARE = 1 / 8;
/** The id of a request whose answer is not awaited. Other ids begin at 1. */
const NOBODY = 0;

export class RaftNode {
  private readonly thread: RaftThread;
  private readonly timers: Timers;
  private readonly setup: LoopSetup;
  private readonly requests = new Map<number, PendingRequest>();
  /** Request ids of proposals, by log index. */
  private readonly atIndex = new Map<number, number>();
  private readonly toApply = new ReadsToApply();
  private reportedApplied = 0;
  private nextId = firstRequestId();
  private appliedIndex = 0;
  private readonly snapshotPolicy: SnapshotPolicy;
  private taking: Promise<TakenSnapshot | null> | null = null;
  private stopped: string | null = null;
  private latestRole: Role = { role: 'follower', term: 0, leaderId: null };
  address = '';
  storeId = '';

  private constructor(
    private readonly options: NodeOptions,
    private readonly machine: StateMachine,
    platform: NodePlatform,
    onStarted: (error: Error | null) => void,
  ) {
    const {
      snapshotEntries = SNAPSHOT_ENTRIES,
      snapshotBytes = SNAPSHOT_BYTES,
      onRole: _r,
      onAddress: _a,
      onWarning: _t,
      onFailed: _f,
      ...setup
    } = options;
    this.snapshotPolicy = new SnapshotPolicy({ entries: snapshotEntries, bytes: snapshotBytes });
    this.timers = platform.timers;
    this.setup = { ...DEFAULTS, ...setup };
    let isStarted = false;
    this.thread = platform.startThread(this.setup, (message) => {
      if (message.kind === 'started') {
        isStarted = true;
        [this.address, this.storeId] = [message.address, message.storeId];
        onStarted(null);
      } else if (message.kind === 'failed' && !isStarted) {
        onStarted(new Error(message.text));
      } else {
        this.receive(message);
      }
    });
  }

  /** Throws when the store is damaged or in use, or the port not free. */
  static async start(options: NodeOptions, machine: StateMachine, platform = WORKER_PLATFORM): Promise<RaftNode> {
    let made: RaftNode | null = null;
    await new Promise<void>((done, failed) => {
      made = new RaftNode(options, machine, platform, (error) => (error === null ? done() : failed(error)));
    }).catch(async (error: unknown) => {
      const node = made as RaftNode | null;
      if (node !== null) node.stopped = 'it did not start';
      await node?.thread.terminate();
      throw error;
    });
    return made as unknown as RaftNode;
  }

  get role(): Role {
    return this.latestRole;
  }

  /** The loop's last report, at most 100 ms old unless the loop is stalled. */
  pulse(): AgedPulse {
    const { electionTicks, tickMs } = this.setup;
    return agedAt(this.thread.pulse, this.loopNowMs(), electionTicks * tickMs);
  }

  /** Now, by the clock of the times in a pulse. */
  loopNowMs(): number {
    return this.thread.nowMs();
  }

  /** Resolves when the entry is committed and was applied here. */
  propose(data: Uint8Array, timeoutMs = TIMEOUT_MS): Promise<Applied> {
    // Posting a view would copy its whole underlying buffer.
    const own = data.byteLength === data.buffer.byteLength ? data : new Uint8Array(data);
    return this.ask((id) => ({ kind: 'propose', id, data: own }), timeoutMs, 'the proposal was not committed');
  }

  /** Resolves when the change, or the first half of a joint one, is committed. */
  changeConfig(change: ConfigChange, timeoutMs = TIMEOUT_MS): Promise<Applied> {
    return this.ask((id) => ({ kind: 'change', id, change }), timeoutMs, 'the change was not committed');
  }

  /** Resolves once all entries committed before the call are applied locally. A read is then linearizable. */
  async read(timeoutMs = TIMEOUT_MS): Promise<number> {
    const endMs = this.timers.nowMs() + timeoutMs;
    for (;;) {
      const index = await this.ask<number | null>(
        (id) => ({ kind: 'read', id }),
        Math.max(1, Math.min(500, endMs - this.timers.nowMs())),
        'no answer',
      ).catch((error: unknown) => {
        if (error instanceof RaftUnavailable && error.code === 'unknown' && this.stopped === null) return null;
        throw error;
      });
      if (index !== null) return index;
      // There is no leader yet, or the request was lost. Each attempt has a new id.
      if (this.timers.nowMs() + READ_AGAIN_MS > endMs)
        throw new RaftUnavailable(
          'unknown',
          `no leader confirmed the read within ${timeoutMs} ms: is a majority of the members running?`,
          this.latestRole.leaderId,
        );
      await this.timers.sleep(READ_AGAIN_MS);
    }
  }

  /** Resolves when the term has changed. */
  async transfer(to: PeerId, timeoutMs = TIMEOUT_MS): Promise<void> {
    const { term } = this.latestRole;
    await this.ask((id) => ({ kind: 'transfer', id, to }), timeoutMs, 'the handover did not begin');
    const endMs = this.timers.nowMs() + timeoutMs;
    while (this.latestRole.term === term) {
      if (this.timers.nowMs() > endMs)
        throw new RaftUnavailable(
          'unknown',
          `'${to}' did not take over within ${timeoutMs} ms: it may be behind, or not run`,
          this.latestRole.leaderId,
        );
      await this.timers.sleep(5);
    }
  }

  status(timeoutMs = TIMEOUT_MS): Promise<NodeStatus> {
    return this.ask((id) => ({ kind: 'status', id }), timeoutMs, 'its loop does not answer');
  }

  setPeers(peers: Peers): void {
    this.post({ kind: 'peers', peers });
  }

  /** Replaces the credentials for new connections. */
  renew(credentials: Credentials): void {
    this.post({ kind: 'credentials', credentials });
  }

  /** Highest index that the state machine has applied. */
  get applied(): number {
    return this.appliedIndex;
  }

  /** Snapshots the applied state and compacts the log. Resolves with the snapshot's index once it is durable. */
  async compact(timeoutMs = TIMEOUT_MS): Promise<number> {
    while (this.taking !== null) await this.taking;
    const taken = await this.taken();
    if (taken === null) throw new RaftUnavailable('unknown', `this member does not run: ${this.stopped ?? ''}`);
    await this.ask((id) => ({ kind: 'compact', id, ...taken }), timeoutMs, 'the snapshot was not written');
    return taken.index;
  }

  /** Does not hand leadership over; see `transfer`. */
  async stop(): Promise<void> {
    if (this.stopped !== null) return;
    this.end('it was stopped');
    await this.thread.stop();
  }

  private ask<T>(message: (id: number) => ToLoop, timeoutMs: number, problem: string): Promise<T> {
    this.nextId += 1;
    const id = this.nextId;
    return new Promise<T>((done, failed) => {
      if (this.stopped !== null)
        return failed(new RaftUnavailable('unknown', `this member does not run: ${this.stopped}`));
      const timer = this.timers.wakeAfter(timeoutMs, () =>
        this.settle(id, new RaftUnavailable('unknown', `${problem} within ${timeoutMs} ms`, this.latestRole.leaderId)),
      );
      this.requests.set(id, { done: done as PendingRequest['done'], failed, timer, index: 0, term: 0 });
      this.post(message(id));
    });
  }

  /** Takes a snapshot; only one may be in progress. Null if the member stops meanwhile. */
  private taken(): Promise<TakenSnapshot | null> {
    this.taking = this.take().finally(() => (this.taking = null));
    return this.taking;
  }

  private async take(): Promise<TakenSnapshot | null> {
    const index = this.appliedIndex;
    try {
      const startedMs = this.timers.nowMs();
      const snapshot = this.machine.snapshot();
      this.snapshotPolicy.begun();
      const beganMs = this.timers.nowMs() - startedMs;
      const taken = await takeSnapshot(snapshot, () => this.stopped !== null, this.timers);
      if (taken === null) return null;
      this.snapshotPolicy.made(index, taken.data.byteLength, beganMs + taken.heldMs, this.timers.nowMs());
      return { index, data: taken.data };
    } catch (error) {
      this.fail(`the state machine failed: ${messageOf(error)}`);
      return null;
    }
  }

  private takeAutomaticSnapshot(): void {
    void this.taken().then((taken) => taken !== null && this.post({ kind: 'compact', id: NOBODY, ...taken }));
  }

  private post(message: ToLoop): void {
    if (this.stopped === null) this.thread.post(message);
  }

  private receive(message: Exclude<FromLoop, { readonly kind: 'started' | 'pulse' }>): void {
    switch (message.kind) {
      case 'apply':
        return this.attempt(() => this.applyAll(message.entries));
      case 'restore':
        return this.attempt(() => this.restore(message.index, message.data));
      case 'appended':
        return message.ids.forEach((id, position) => this.appended(id, message.index + position, message.term));
      case 'denied':
        return this.settle(message.id, unavailable(message.why));
      case 'transferring':
      case 'compacted':
        return this.settle(message.id, null);
      case 'readable':
        return this.readable(message.id, message.index);
      case 'status':
        return this.settle(message.id, null, message.status);
      case 'role':
        this.latestRole = message.role;
        return this.options.onRole?.(message.role);
      case 'address':
        return this.options.onAddress?.(message.nodeId, message.address);
      case 'warning':
        return this.options.onWarning?.(message.text);
      case 'failed':
        return this.fail(message.text);
    }
  }

  private appended(id: number, index: number, term: number): void {
    const request = this.requests.get(id);
    if (request === undefined) return;
    request.index = index;
    request.term = term;
    const before = this.atIndex.get(index);
    if (before !== undefined)
      this.settle(before, new RaftUnavailable('lost', `another entry took its place at ${index}`));
    this.atIndex.set(index, id);
  }

  private applyAll(entries: readonly AppliedEntry[]): void {
    for (const { index, term, data } of entries) {
      const result = data === null ? undefined : this.machine.apply(data, index, term);
      this.appliedIndex = index;
      this.snapshotPolicy.applied(data?.byteLength ?? 0);
      const id = this.atIndex.get(index);
      if (id === undefined) continue;
      const isOurs = this.requests.get(id)?.term === term;
      if (isOurs) this.settle(id, null, { index, term, result } satisfies Applied);
      else this.settle(id, new RaftUnavailable('lost', `another entry took its place at ${index}`));
    }
    this.reached();
    if (this.taking === null && this.snapshotPolicy.isDue(this.appliedIndex, this.timers.nowMs()))
      this.takeAutomaticSnapshot();
  }

  private restore(index: number, data: Uint8Array): void {
    this.machine.restore(data, index);
    this.appliedIndex = index;
    this.snapshotPolicy.received(index, data.byteLength);
    for (const [at, id] of this.atIndex)
      if (at <= index) this.settle(id, new RaftUnavailable('unknown', `a snapshot took the place of entry ${at}`));
    this.reached();
  }

  private reached(): void {
    const { unappliedMax } = this.setup;
    if (this.appliedIndex - this.reportedApplied >= unappliedMax * APPLIED_SHARE) {
      this.reportedApplied = this.appliedIndex;
      this.post({ kind: 'applied', index: this.appliedIndex });
    }
    for (const { index, ids } of this.toApply.reached(this.appliedIndex))
      for (const id of ids) this.settle(id, null, index);
  }

  private readable(id: number, index: number | null): void {
    if (index === null || index <= this.appliedIndex) return this.settle(id, null, index);
    const request = this.requests.get(id);
    if (request === undefined) return;
    request.index = index;
    this.toApply.add(index, id);
  }

  private settle(id: number, error: Error | null, value?: unknown): void {
    const request = this.requests.get(id);
    if (request === undefined) return;
    this.requests.delete(id);
    request.timer.cancel();
    if (this.atIndex.get(request.index) === id) this.atIndex.delete(request.index);
    this.toApply.forget(request.index, id);
    if (error === null) request.done(value as never);
    else request.failed(error);
  }

  /** Stops the member if the state machine throws, because its state could diverge. */
  private attempt(work: () => void): void {
    if (this.stopped !== null) return;
    try {
      work();
    } catch (error) {
      this.fail(`the state machine failed: ${messageOf(error)}`);
    }
  }

  private fail(text: string): void {
    if (this.stopped !== null) return;
    this.end(text);
    void this.thread.terminate();
    this.options.onFailed(text);
  }

  private end(why: string): void {
    this.stopped = why;
    for (const id of this.requests.keys())
      this.settle(id, new RaftUnavailable('unknown', `this member stopped: ${why}`));
  }
}

function unavailable(why: Refusal): RaftUnavailable {
  switch (why.kind) {
    case 'not-leader':
      return new RaftUnavailable(
        'not-leader',
        why.leaderId === null ? 'no leader is known' : `'${why.leaderId}' leads`,
        why.leaderId,
      );
    case 'busy':
    case 'refused':
      return new RaftUnavailable(why.kind, why.reason);
  }
}
