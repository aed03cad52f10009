/**
 * Runs a request on the leader: locally if this coordinator leads, else by HTTP. Waits during an election or handover,
 * but refuses at once after a longer loss of contact. Retries reads and the steps of leases while their caller waits,
 * and operator actions that certainly had no effect.
 */
import { systemTimers, type Timers } from '@muster/base';
import type { ClusterRequest } from '@muster/cluster-api';
import { FORWARDED_HEADER, NONCE_HEADER, READ_HEADERS, SIGNATURE_HEADER, SPEAKS_FOR_HEADER } from '@muster/contracts';
import type { ClientTls } from '@muster/net';
import { AppError } from '@muster/service-host';
import { Counter, Gauge, type Registry } from 'prom-client';
import { BEING_FOUNDED } from '../agreement/cluster.js';
import { passOn, type Passed } from '../connections/leader-client.js';
import { LeaderWatch } from './leader-watch.js';
import { LeaseBatches, type Pass } from './lease-batches.js';
import { type LeaderAddress, type RaftControl, unavailability } from './raft-control.js';

/** Thrown by a local handler that did nothing and may be retried: we do not lead, or the group is busy. */
export class NotNow extends Error {
  override readonly name = 'NotNow';
}

export interface AtLeaderOptions {
  readonly raft: RaftControl;
  readonly metrics: Registry;
  readonly timers?: Timers;
  /** For a leader at `https://`. */
  readonly clientTls?: ClientTls | undefined;
  /** Time without a leader after which no new one is waited for. Milliseconds. Default 2500. */
  readonly leaderTimeoutMs?: number;
  /** Longest time in which a request is tried again. Milliseconds. Default 5000. */
  readonly tryMs?: number;
  /** Requests that may wait or be on their way to the leader at once. Count. Default 500. */
  readonly waitingMax?: number;
  readonly pass?: Pass;
}

type RequestKind = 'read' | 'order' | 'lease';

/** Lease requests have their own limit, so that reads and operator actions cannot crowd out a renewal. */
const LEASE_REQUESTS_MAX = 2000;
/** Error codes that guarantee that the request had no effect. */
const NOT_DONE: readonly unknown[] = ['NOT_LEADER', 'RAFT_BUSY', 'STARTING', 'COORDINATOR_ENDING'];

/** `failure` is thrown if there is no retry. */
type Tried<T> = { readonly kind: 'done'; readonly value: T } | { readonly kind: 'again'; readonly failure: AppError };

export class AtLeader {
  private readonly raft: RaftControl;
  private readonly timers: Timers;
  private readonly leaderTimeoutMs: number;
  private readonly tryMs: number;
  private readonly waitingMax: number;
  private readonly forwarded: Counter<'outcome'>;
  private readonly watch: LeaderWatch;
  private readonly pass: Pass;
  private readonly batches: LeaseBatches;
  private readonly waiting = { leases: 0, others: 0 };

  constructor(options: AtLeaderOptions) {
    const {
      raft,
      metrics,
      timers = systemTimers,
      clientTls,
      leaderTimeoutMs = 2500,
      tryMs = 5000,
      waitingMax = 500,
    } = options;
    this.timers = timers;
    this.raft = raft;
    this.watch = new LeaderWatch(raft, timers);
    this.pass = options.pass ?? ((passed, isOver) => passOn(passed, isOver, clientTls));
    this.batches = new LeaseBatches(this.pass);
    this.leaderTimeoutMs = leaderTimeoutMs;
    this.tryMs = tryMs;
    this.waitingMax = waitingMax;
    this.forwarded = new Counter({
      name: 'coordinator_forwarded_requests_total',
      help: 'Requests passed on to the leader: answered, not taken there (they are tried again), or without an answer.',
      labelNames: ['outcome'],
      registers: [metrics],
    });
    for (const outcome of ['answered', 'untaken', 'unknown']) this.forwarded.inc({ outcome }, 0);
    const waitingNow = (): number => this.waiting.leases + this.waiting.others;
    new Gauge({
      name: 'coordinator_requests_at_leader',
      help: 'Requests that wait for a leader, or for its answer.',
      registers: [metrics],
      collect() {
        this.set(waitingNow());
      },
    });
  }

  /** `local` runs if this coordinator leads. It throws `NotNow` to request a retry. */
  perform<T>(
    request: ClusterRequest,
    local: () => T | Promise<T>,
    kind: RequestKind = request.method === 'GET' ? 'read' : 'order',
  ): Promise<T> {
    return this.counted(kind, async () => {
      const endMs = this.timers.nowMs() + this.tryMs;
      for (;;) {
        const leader = await this.known(request, kind);
        const tried = this.raft.isLeader() ? await this.here(local) : await this.there<T>(leader, request, kind);
        if (tried.kind === 'done') return tried.value;
        // The coordinator that forwarded it retries, and may know a newer leader.
        if (isForwarded(request) || this.timers.nowMs() > endMs) throw tried.failure;
        if (this.raft.leader()?.nodeId === leader.nodeId) await this.watch.changed();
      }
    });
  }

  /** For a local handler that needs a newer state version: a new group reaches it a moment after its first election. */
  requireFounded(): void {
    if (this.raft.isBeginning()) throw new NotNow(BEING_FOUNDED);
  }

  /** Resolves with a locally applied index. A read after that includes every change acknowledged before the call. */
  readIndex(request: ClusterRequest): Promise<number> {
    return this.counted('read', async () => {
      await this.known(request, 'read');
      return this.raft.read(this.leaderTimeoutMs).catch((error: unknown) => {
        if (unavailability(error) === null) throw error;
        throw this.noQuorum(request);
      });
    });
  }

  /** The current leader; waits for an election if there is none. */
  private async known(request: ClusterRequest, kind: RequestKind): Promise<LeaderAddress> {
    for (;;) {
      if (kind !== 'order' && request.raw.socket.destroyed) throw CALLER_LEFT;
      const leader = this.raft.leader();
      // Never forward twice: two coordinators that take each other for the leader would loop.
      if (isForwarded(request) && !this.raft.isLeader()) throw notLeader(this.raft);
      const { hasQuorum, contactAgeMs } = this.raft.status();
      if (leader !== null && hasQuorum) return leader;
      if (contactAgeMs === null || contactAgeMs > this.leaderTimeoutMs) throw this.noQuorum(request);
      await this.watch.changed();
    }
  }

  private async here<T>(local: () => T | Promise<T>): Promise<Tried<T>> {
    try {
      return { kind: 'done', value: await local() };
    } catch (error) {
      if (!(error instanceof NotNow)) throw error;
      return { kind: 'again', failure: this.raft.isLeader() ? busy(error.message) : notLeader(this.raft) };
    }
  }

  private async there<T>(leader: LeaderAddress, request: ClusterRequest, kind: RequestKind): Promise<Tried<T>> {
    const failure = this.watch.admit(leader);
    if (failure !== null) return { kind: 'again', failure };
    const passed = passedOf(leader, request, this.raft.nodeId);
    const isOver = (): boolean => this.raft.leader()?.nodeId !== leader.nodeId;
    const result = await (kind === 'lease'
      ? this.batches.pass({ ...passed, isRepeatable: true }, isOver)
      : this.pass(passed, isOver));
    switch (result.kind) {
      case 'unsent':
        this.forwarded.inc({ outcome: 'untaken' });
        return this.unreachable(leader, result.reason);
      case 'unknown':
        this.forwarded.inc({ outcome: 'unknown' });
        if (kind !== 'order') return this.unreachable(leader, result.reason);
        throw new AppError(
          'NOT_COMMITTED',
          `it is not known whether that was done: '${leader.nodeId}' got the request and did not answer (${result.reason}). Look first, or ask again where that does no harm`,
          { statusCode: 503 },
        );
      case 'answered': {
        this.watch.answered();
        const { statusCode, headers, body } = result;
        const { code, message } = (body ?? {}) as { code?: unknown; message?: unknown };
        if (statusCode === 503 && NOT_DONE.includes(code)) {
          this.forwarded.inc({ outcome: 'untaken' });
          return { kind: 'again', failure: new AppError(String(code), String(message), { statusCode }) };
        }
        this.forwarded.inc({ outcome: 'answered' });
        for (const name of Object.values(READ_HEADERS))
          if (typeof headers[name] === 'string') request.setHeader(name, headers[name]);
        if (statusCode >= 200 && statusCode < 300) return { kind: 'done', value: body as T };
        throw new AppError(String(code), String(message), { statusCode: statusCode >= 400 ? statusCode : 502 });
      }
    }
  }

  private unreachable(leader: LeaderAddress, reason: string): Tried<never> {
    const { nodeId, httpUrl } = leader;
    const failure = new AppError(
      'LEADER_UNREACHABLE',
      `'${nodeId}' leads, and could not be reached at ${httpUrl} from '${this.raft.nodeId}' (${reason}): the request may be repeated. Ask another coordinator, or again later`,
      { statusCode: 503 },
    );
    this.watch.failed(leader, failure);
    return { kind: 'again', failure };
  }

  private async counted<T>(kind: RequestKind, work: () => Promise<T>): Promise<T> {
    const room = kind === 'lease' ? 'leases' : 'others';
    if (this.waiting[room] >= (kind === 'lease' ? LEASE_REQUESTS_MAX : this.waitingMax))
      throw new AppError(
        'FORWARDING_EXHAUSTED',
        `${this.waiting[room]} requests wait for the leader already: ask again later, or ask the leader itself`,
        { statusCode: 503 },
      );
    this.waiting[room] += 1;
    try {
      return await work();
    } finally {
      this.waiting[room] -= 1;
    }
  }

  private noQuorum({ method }: ClusterRequest): AppError {
    const { state, detail, contactAgeMs } = this.raft.status();
    const since =
      contactAgeMs === null
        ? `it is ${state}${detail === '' ? '' : ` (${detail})`}`
        : `it has been out of touch with a majority for ${(contactAgeMs / 1000).toFixed(1)} s`;
    const remedy =
      method === 'GET'
        ? 'Take consistency=stale for what it knew last, or ask another one'
        : 'Ask another one, or again later';
    return new AppError(
      'NO_QUORUM',
      `nothing was ${method === 'GET' ? 'read' : 'changed'}: '${this.raft.nodeId}' cannot agree on anything with the other coordinators now, ${since}. ${remedy}`,
      { statusCode: 503 },
    );
  }
}

const isForwarded = (request: ClusterRequest): boolean => request.headers[FORWARDED_HEADER] !== undefined;

const busy = (reason: string): AppError =>
  new AppError('RAFT_BUSY', `the group cannot do that just now: ${reason}. Nothing was done; ask again in a second`, {
    statusCode: 503,
  });

/** One shared instance is enough, because no caller is left to read it. */
const CALLER_LEFT = busy('the caller has left');

function notLeader(raft: RaftControl): AppError {
  const leader = raft.leader();
  return new AppError(
    'NOT_LEADER',
    `'${raft.nodeId}' does not lead any more${leader === null ? '' : `, '${leader.nodeId}' does`}: nothing was done. The coordinator that forwarded the request will retry`,
    { statusCode: 503 },
  );
}

function passedOf(leader: LeaderAddress, request: ClusterRequest, by: string): Passed {
  const headers: Record<string, string> = { accept: 'application/json', [FORWARDED_HEADER]: by };
  for (const name of ['authorization', SIGNATURE_HEADER, NONCE_HEADER, SPEAKS_FOR_HEADER]) {
    const value = request.headers[name];
    if (typeof value === 'string') headers[name] = value;
  }
  const hasBody = request.method !== 'GET' && request.body !== undefined && request.body !== null;
  const text = !hasBody ? '' : typeof request.body === 'string' ? request.body : JSON.stringify(request.body);
  if (text !== '')
    Object.assign(headers, { 'content-type': 'application/json', 'content-length': String(Buffer.byteLength(text)) });
  return { method: request.method, url: leader.httpUrl.replace(/\/$/, '') + request.url, headers, text };
}
