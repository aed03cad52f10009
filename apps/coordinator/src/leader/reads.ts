/**
 * Serves reads at the requested consistency: stale, leader or linearizable. Each answer states its log index, term and
 * age, and the coordinator that gave it.
 */
import { type ClusterRequest, consistencyOf } from '@muster/cluster-api';
import { type Consistency, READ_HEADERS } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import type { AtLeader } from './at-leader.js';
import type { RaftControl } from './raft-control.js';

/** The freshness and origin of an answer. */
export interface Stamp {
  readonly consistency: Consistency;
  /** Everything up to this index of the log is in it. */
  readonly index: number;
  readonly term: number;
  /** Time since the answer was known to be current; null before the first contact with the group. Milliseconds. */
  readonly ageMs: number | null;
  readonly servedBy: string;
}

export class Reads {
  constructor(
    private readonly raft: RaftControl,
    /** Index of the latest entry that the membership has. */
    private readonly appliedIndex: () => number,
    private readonly atLeader: AtLeader,
  ) {}

  /** Calls `view` right after making the stamp, so its data is at least as new as the stamp says. */
  async answer<T>(request: ClusterRequest, view: (stamp: Stamp) => T, byDefault: Consistency = 'stale'): Promise<T> {
    const consistency = consistencyOf(request, byDefault);
    const here = (readIndex?: number): T => view(this.stamp(request, consistency, readIndex));
    switch (consistency) {
      case 'stale':
        return here();
      case 'leader':
        return this.atLeader.perform(request, () => here());
      case 'linearizable':
        return here(await this.atLeader.readIndex(request));
    }
  }

  /** Rejects any consistency but `stale`: a stream reports changes as this coordinator learns them. */
  refuseConsistent(request: ClusterRequest): void {
    const consistency = consistencyOf(request);
    if (consistency !== 'stale')
      throw new AppError(
        'QUERY_INVALID',
        `consistency is '${consistency}': a stream always shows the state of this coordinator; leave it out, or ask for a single answer`,
        { statusCode: 400 },
      );
  }

  /** Makes the stamp of a local answer, and sets its response headers. */
  stamp(request: ClusterRequest, consistency: Consistency, readIndex?: number): Stamp {
    const { term, appliedIndex, contactAgeMs, nodeId } = this.raft.status();
    // The Raft status may lag slightly behind the state.
    const index = Math.max(appliedIndex, this.appliedIndex(), readIndex ?? 0);
    const ageMs = readIndex === undefined ? contactAgeMs : 0;
    request.setHeader(READ_HEADERS.index, String(index));
    request.setHeader(READ_HEADERS.term, String(term));
    if (ageMs !== null) request.setHeader(READ_HEADERS.ageMs, String(Math.round(ageMs)));
    request.setHeader(READ_HEADERS.servedBy, nodeId);
    return { consistency, index, term, ageMs, servedBy: nodeId };
  }
}
