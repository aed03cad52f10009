/**
 * Serves reads at the requested consistency: stale, leader or linearizable. Each answer states its log index, term and
 * age, and the coordinator that gave it.
 */
import { type Consistency, CONSISTENCIES, consistencySchema, READ_HEADERS } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { type Asked, queryOf } from './asked.js';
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
  async answer<T>(asked: Asked, view: (stamp: Stamp) => T, unasked: Consistency = 'stale'): Promise<T> {
    const consistency = consistencyOf(asked, unasked);
    const here = (readIndex?: number): T => view(this.stamp(asked, consistency, readIndex));
    switch (consistency) {
      case 'stale':
        return here();
      case 'leader':
        return this.atLeader.perform(asked, () => here());
      case 'linearizable':
        return here(await this.atLeader.readIndex(asked));
    }
  }

  /** Rejects any consistency but `stale`: a stream reports changes as this coordinator learns them. */
  refuseConsistent(asked: Asked): void {
    const consistency = consistencyOf(asked, 'stale');
    if (consistency !== 'stale')
      throw new AppError(
        'QUERY_INVALID',
        `consistency is '${consistency}': a stream always shows the state of this coordinator; leave it out, or ask for a single answer`,
        { statusCode: 400 },
      );
  }

  /** Makes the stamp of a local answer, and sets its response headers. */
  stamp(asked: Asked, consistency: Consistency, readIndex?: number): Stamp {
    const { term, appliedIndex, contactAgeMs, nodeId } = this.raft.status();
    // The Raft status may lag slightly behind the state.
    const index = Math.max(appliedIndex, this.appliedIndex(), readIndex ?? 0);
    const ageMs = readIndex === undefined ? contactAgeMs : 0;
    asked.tell(READ_HEADERS.index, String(index));
    asked.tell(READ_HEADERS.term, String(term));
    if (ageMs !== null) asked.tell(READ_HEADERS.ageMs, String(Math.round(ageMs)));
    asked.tell(READ_HEADERS.servedBy, nodeId);
    return { consistency, index, term, ageMs, servedBy: nodeId };
  }
}

function consistencyOf(asked: Asked, unasked: Consistency): Consistency {
  const text = queryOf(asked, 'consistency');
  if (text === null || text === '') return unasked;
  const parsed = consistencySchema.safeParse(text);
  if (parsed.success) return parsed.data;
  throw new AppError(
    'QUERY_INVALID',
    `consistency is '${text.slice(0, 40)}': give one of ${CONSISTENCIES.join(', ')}`,
    { statusCode: 400 },
  );
}
