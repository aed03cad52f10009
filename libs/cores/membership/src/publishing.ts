/**
 * What the leader has to publish, and when to try again. Changes go out in their order, each at least once. How far
 * that got is part of the agreed state, so the next leader goes on from there and repeats only what was under way.
 *
 * There is one task at a time, and its result gives the next one. This class sends nothing and holds no timer:
 * `PublishingLoop` of `replicated-log` performs the tasks.
 */
import type { MemberRecord, PartitionOffsets } from '@muster/contracts';
import type { Change } from './change.js';
import type { PublishedCommand } from './command.js';
import type { Membership } from './membership.js';
import { type RepublishReason, TopicCompleteness } from './topic-completeness.js';

export type SendingTask =
  /** Publish these changes, which are whole entries of the log. */
  | { readonly kind: 'changes'; readonly changes: readonly Change[] }
  /** Publish the records of all members, because so many changes were dropped from a full outbox. */
  | { readonly kind: 'members'; readonly members: readonly MemberRecord[]; readonly dropped: number }
  /** Publish these records again, because the topic of members may lack them. */
  | { readonly kind: 'republish'; readonly members: readonly MemberRecord[]; readonly reason: RepublishReason }
  /** Read the offsets of the topic of members, and pass them to `checked`. */
  | { readonly kind: 'check'; readonly term: number };

export type PublishingTask =
  | SendingTask
  /** Propose this command, which records how far publishing got. */
  | { readonly kind: 'propose'; readonly command: PublishedCommand }
  /** Wait after a failure. `isFirst`: the attempt before it succeeded. */
  | { readonly kind: 'pause'; readonly pauseMs: number; readonly isFirst: boolean };

/** The agreed state and the right to publish it, as they are at each call. */
export interface PublishingView {
  readonly membership: Pick<
    Membership,
    'all' | 'changesAfter' | 'forgottenIndex' | 'outboxDropped' | 'outboxLength' | 'publishedIndex'
  >;
  readonly leaderState: { readonly isLeader: boolean; readonly term: number };
}

/** Changes in one task, unless a single entry has more. Count. */
const CHANGES_MAX = 100;
/**
 * A long outbox is published in larger tasks. Each task costs a commit, and with small ones the outbox overflows when
 * thousands of members join or fail together.
 */
const BACKLOG = { lengthMin: 1000, changesMax: 2500 };
/** Pause after the first failure, doubled by each further one, and the longest. Milliseconds. */
const PAUSE_MS_MIN = 250;
const PAUSE_MS_MAX = 5000;

export class Publishing {
  private underway: PublishingTask | null = null;
  private failures = 0;
  /** What the bus acknowledged in this run; the agreed state learns it a moment later. */
  private acknowledgedIndex = 0;
  /** Dropped changes that were made up for by republishing all members. Count. */
  private droppedSeen = 0;
  private readonly topic = new TopicCompleteness();
  private isCheckDue = false;

  constructor(private readonly view: () => PublishingView) {}

  /** Something was agreed on. Returns the next task; null if there is none, or one is under way. */
  wake(): PublishingTask | null {
    return this.underway === null ? this.next() : null;
  }

  /** Makes a check of the topic the next task, if we lead. Call periodically, and `wake` after it. */
  requestCheck(): void {
    this.isCheckDue = this.view().leaderState.isLeader;
  }

  /** The result of the check under way; null if the bus could not tell the offsets. Call before `done`. */
  checked(offsets: PartitionOffsets | null): void {
    this.isCheckDue = false;
    if (this.underway?.kind === 'check') this.topic.check(this.underway.term, offsets);
  }

  /** Ends the back-off. Call when leadership changes, and at shutdown. */
  hurry(): PublishingTask | null {
    this.failures = 0;
    if (this.underway?.kind === 'pause') this.underway = null;
    return this.wake();
  }

  /** The task under way succeeded, or the pause is over. */
  done(): PublishingTask | null {
    const { underway } = this;
    this.underway = null;
    this.topic.noteAcknowledged(recordCountOf(underway));
    if (underway?.kind === 'republish') {
      this.topic.noteRepublished();
      this.failures = 0;
    }
    if (underway?.kind === 'members') this.droppedSeen += underway.dropped;
    if (underway?.kind === 'changes') {
      this.acknowledgedIndex = underway.changes.at(-1)?.index ?? this.acknowledgedIndex;
      this.failures = 0;
    }
    return this.next();
  }

  /** The current task failed, or its outcome is unknown. Returns a pause, or null if we no longer lead. */
  failed(): Extract<PublishingTask, { kind: 'pause' }> | null {
    this.topic.noteUnconfirmed(recordCountOf(this.underway));
    this.underway = null;
    if (!this.view().leaderState.isLeader) return null;
    const pauseMs = Math.min(PAUSE_MS_MIN * 2 ** this.failures, PAUSE_MS_MAX);
    const pause = { kind: 'pause', pauseMs, isFirst: this.failures === 0 } as const;
    this.failures += 1;
    this.underway = pause;
    return pause;
  }

  private next(): PublishingTask | null {
    const { membership, leaderState } = this.view();
    if (!leaderState.isLeader) return null;
    this.underway =
      this.cursor(membership, leaderState.term) ??
      this.check(leaderState.term) ??
      this.republish(membership) ??
      this.changes(membership);
    return this.underway;
  }

  /** The cursor is committed before more is published, so that a restart repeats little. */
  private cursor({ publishedIndex }: PublishingView['membership'], term: number): PublishingTask | null {
    return this.acknowledgedIndex > publishedIndex
      ? { kind: 'propose', command: { kind: 'published', term, upToIndex: this.acknowledgedIndex } }
      : null;
  }

  private check(term: number): PublishingTask | null {
    return this.isCheckDue ? { kind: 'check', term } : null;
  }

  /**
   * A member whose latest change is still to be published is left to that change. Otherwise its newest record would
   * come before its older ones, and before its event. After a failure the changes go first, because their events can
   * be published even while the topic of members is missing.
   */
  private republish(membership: PublishingView['membership']): PublishingTask | null {
    const reason = this.topic.republishReason;
    const mustChangesGoFirst = this.failures > 0 && membership.outboxLength > 0;
    if (reason === null || mustChangesGoFirst) return null;
    const records = Array.from(membership.all(), ({ record }) => record);
    return { kind: 'republish', members: records.filter(({ index }) => index <= membership.publishedIndex), reason };
  }

  /**
   * The events of dropped changes are lost, but readers must still learn the latest record of each member. The changes
   * that are left follow, so the last record of a member is its newest one.
   */
  private changes(membership: PublishingView['membership']): PublishingTask | null {
    const changesMax = membership.outboxLength < BACKLOG.lengthMin ? CHANGES_MAX : BACKLOG.changesMax;
    const changes = membership.changesAfter(membership.publishedIndex, changesMax);
    if (changes.length === 0) return null;
    // The cursor passes dropped changes only after some leader has made up for them.
    if (membership.publishedIndex >= membership.forgottenIndex) this.droppedSeen = membership.outboxDropped;
    const dropped = membership.outboxDropped - this.droppedSeen;
    if (dropped === 0) return { kind: 'changes', changes };
    return { kind: 'members', members: [...membership.all()].map(({ record }) => record), dropped };
  }
}

/** How many records the task writes to the topic of members. A brake is in the record of no member. */
function recordCountOf(task: PublishingTask | null): number {
  if (task?.kind === 'changes') return task.changes.filter(({ kind }) => kind !== 'brake').length;
  return task?.kind === 'members' || task?.kind === 'republish' ? task.members.length : 0;
}
