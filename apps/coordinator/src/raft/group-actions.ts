/**
 * Requests to the Raft group from operators and joining coordinators. Validates them and explains refusals; the group
 * decides.
 */
import { jsonIn } from '@muster/base';
import { type ClusterRequest, queryOf } from '@muster/cluster-api';
import {
  describeIssues,
  NONCE_HEADER,
  type RaftJoin,
  type RaftJoinAnswer,
  type RaftJoinNonce,
  raftJoinSchema,
  type RaftStatus,
  type RaftTransferAnswer,
  raftTransferSchema,
  type RaftUpgradeAnswer,
  raftUpgradeSchema,
  SIGNATURE_HEADER,
} from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { AtLeader, NotNow } from '../leader/at-leader.js';
import { RAFT_CONTROL, type RaftControl, unavailability } from '../leader/raft-control.js';
import { Operators } from './operators.js';

export const NONCE = /^[A-Za-z0-9_-]{8,128}$/;

@Injectable()
export class GroupActions {
  constructor(
    @Inject(RAFT_CONTROL) private readonly raft: RaftControl,
    private readonly atLeader: AtLeader,
    private readonly operators: Operators,
  ) {}

  status(): RaftStatus {
    return this.raft.status();
  }

  introduce(request: ClusterRequest): { readonly body: object; readonly signature: string } {
    const nonce = queryOf(request, 'nonce') ?? '';
    if (!NONCE.test(nonce))
      throw new AppError(
        'QUERY_INVALID',
        `nonce is '${nonce.slice(0, 40)}': give 8 to 128 letters, digits, "_" or "-", different each time`,
        { statusCode: 400 },
      );
    return this.raft.introduce(nonce);
  }

  /** Open to anybody: a nonce is cheap to issue, and useless without the secret. */
  joinNonce(request: ClusterRequest): Promise<RaftJoinNonce> {
    return this.atLeader.perform(request, async () => ({ nonce: await withHttpErrors(() => this.raft.joinNonce()) }));
  }

  /** Resolves when the caller is a member, at first without a vote. */
  join(request: ClusterRequest): Promise<RaftJoinAnswer> {
    const [signature, nonce] = [request.headers[SIGNATURE_HEADER], request.headers[NONCE_HEADER]];
    const text = typeof request.body === 'string' ? request.body : '';
    if (
      typeof signature !== 'string' ||
      typeof nonce !== 'string' ||
      text === '' ||
      !this.raft.verify(signature, nonce, text)
    ) {
      throw new AppError(
        'SIGNATURE_INVALID',
        `the request is not signed with the secret of this cluster, over a nonce of its leader (${SIGNATURE_HEADER}, ${NONCE_HEADER}): set cluster.secret to the same at all coordinators`,
        { statusCode: 401 },
      );
    }
    const join = joinIn(jsonIn(text));
    // Not retried here: the nonce is used up, and the caller retries with a new one.
    return this.atLeader.perform(request, () => withHttpErrors(() => this.raft.join(join, nonce), joinLater));
  }

  add(request: ClusterRequest): Promise<RaftStatus> {
    return this.change(request, () => {
      const peer = joinIn(request.body);
      return () => this.raft.addPeer(peer);
    });
  }

  remove(request: ClusterRequest, nodeId: string): Promise<RaftStatus> {
    return this.change(request, () => {
      this.known(nodeId);
      return () => this.raft.removePeer(nodeId);
    });
  }

  replace(request: ClusterRequest, nodeId: string): Promise<RaftStatus> {
    return this.change(request, () => {
      const by = joinIn(request.body);
      this.known(nodeId);
      return () => this.raft.replacePeer(nodeId, by);
    });
  }

  async transfer(request: ClusterRequest): Promise<RaftTransferAnswer> {
    this.operators.check(request);
    const parsed = raftTransferSchema.safeParse(request.body ?? {});
    if (!parsed.success)
      throw new AppError(
        'RAFT_REQUEST_INVALID',
        `${describeIssues(parsed.error)}: the body has "to", the node id of the new leader, or is {} for the most up-to-date voter`,
        { statusCode: 400 },
      );
    const { to } = parsed.data;
    return this.atLeader.perform(request, async () => {
      if (to !== undefined) this.known(to);
      const startedMs = performance.now();
      const leaderId = await withHttpErrors(() => this.raft.transfer(to));
      return { from: this.raft.nodeId, leaderId, tookMs: Math.round(performance.now() - startedMs) };
    });
  }

  async upgrade(request: ClusterRequest): Promise<RaftUpgradeAnswer> {
    this.operators.check(request);
    const parsed = raftUpgradeSchema.safeParse(request.body ?? {});
    if (!parsed.success)
      throw new AppError(
        'RAFT_REQUEST_INVALID',
        `${describeIssues(parsed.error)}: the body has "to", the new state version, or is {} for the newest that the leader supports`,
        { statusCode: 400 },
      );
    const { to } = parsed.data;
    return this.atLeader.perform(request, () => withHttpErrors(() => this.raft.upgrade(to)));
  }

  /** Runs locally, not on the leader: each coordinator has its own store. */
  async compact(request: ClusterRequest): Promise<{ readonly nodeId: string; readonly index: number }> {
    this.operators.check(request);
    return { nodeId: this.raft.nodeId, index: await withHttpErrors(() => this.raft.compact()) };
  }

  /** `prepare` validates on the leader and may throw. The function that it returns makes the change. */
  private change(request: ClusterRequest, prepare: () => () => Promise<void>): Promise<RaftStatus> {
    this.operators.check(request);
    return this.atLeader.perform(request, async () => {
      const work = prepare();
      await withHttpErrors(work);
      return this.raft.status();
    });
  }

  private known(nodeId: string): void {
    const { peers } = this.raft.status();
    if (!peers.some((peer) => peer.nodeId === nodeId))
      throw new AppError(
        'PEER_UNKNOWN',
        `no coordinator of the group is named '${nodeId.slice(0, 128)}': there are ${peers.map((peer) => peer.nodeId).join(', ')}`,
        { statusCode: 404 },
      );
  }
}

const joinLater = (reason: string): AppError =>
  new AppError('JOIN_LATER', `the coordinator cannot be admitted now: ${reason}. It retries automatically`, {
    statusCode: 503,
  });

/** Maps the group's refusals to HTTP errors. `later` builds the error for those that may be retried. */
async function withHttpErrors<T>(
  work: () => Promise<T>,
  later: (reason: string) => Error = (reason) => new NotNow(reason),
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const { message } = error as Error;
    switch (unavailability(error)) {
      case null:
        throw error;
      case 'not-leader':
      case 'lost':
      case 'busy':
        throw later(message);
      case 'refused':
        throw new AppError('RAFT_REFUSED', `the group refuses that: ${message}`, { statusCode: 409 });
      case 'unknown':
        throw new AppError(
          'NOT_COMMITTED',
          `it is not known whether that was done: ${message}. Look at GET /raft/status, then ask again`,
          { statusCode: 503 },
        );
    }
  }
}

function joinIn(body: unknown): RaftJoin {
  const parsed = raftJoinSchema.safeParse(body);
  if (!parsed.success)
    throw new AppError(
      'RAFT_REQUEST_INVALID',
      `${describeIssues(parsed.error)}: the body is a JSON object with cluster, nodeId, storeId, httpUrl and raftUrl of the coordinator, as its GET /raft/introduction tells them`,
      { statusCode: 400 },
    );
  return parsed.data;
}
