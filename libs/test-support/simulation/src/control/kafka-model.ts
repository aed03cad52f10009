/**
 * The topic of changes, with duplicates and slow or lost acknowledgements. Checks that changes first appear in log
 * order, whoever leads.
 */
import type { Timers } from '@muster/base';
import type { MemberRecord } from '@muster/contracts';
import type { Change, SendingTask } from '@muster/membership';
import type { VirtualClock } from '@muster/testing';
import type { SeededRandom } from '../seeded-random.js';

const ACK_MS_MEAN = 5;
const SLOW_ACK_MS_MEAN = 2000;
/** The client's timeout for an acknowledgement. */
const PUBLISH_MS_MAX = 3000;

export class KafkaModel {
  /** Index of the latest published change. */
  lastIndex = 0;
  records = 0;
  duplicates = 0;
  private awayUntilMs = 0;
  private slowUntilMs = 0;
  private lastOrdinal = 0;
  /** How many of the agreed changes were seen, or dropped before anybody published them. */
  private seen = 0;
  /** Number of changes dropped while Kafka was down. */
  dropped = 0;
  /** Since the last change, the records of all members were published: changes before them may be missing. */
  private areMembersNotified = false;
  /** Index of the latest record of each member, as readers of the topic know it. */
  private readonly latest = new Map<string, number>();

  constructor(
    private readonly clock: VirtualClock,
    private readonly random: SeededRandom,
    private readonly errorRate: number,
    /** Changes in the order of the log, as far as any coordinator applied them. */
    private readonly agreed: readonly Change[],
    private readonly violate: (what: string) => void,
  ) {}

  get isUp(): boolean {
    return this.clock.nowMs() >= this.awayUntilMs;
  }

  /** Number of agreed changes that were published or dropped. */
  get seenCount(): number {
    return this.seen;
  }

  stop(forMs: number): void {
    this.awayUntilMs = this.clock.nowMs() + forMs;
  }

  slow(forMs: number): void {
    this.slowUntilMs = this.clock.nowMs() + forMs;
  }

  /** When the outage or slowness ends. */
  get wellAtMs(): number {
    return Math.max(this.awayUntilMs, this.slowUntilMs);
  }

  /** What a client sees: an acknowledgement, or a timeout. */
  async send(task: SendingTask, timers: Timers): Promise<void> {
    if (task.kind === 'check') throw new Error('the simulation requests no check of the topic');
    const afterMs = task.kind === 'changes' ? this.publish(task.changes) : this.publishMembers(task.members);
    await timers.sleep(afterMs ?? PUBLISH_MS_MAX);
    if (afterMs === null) throw new Error('Kafka did not acknowledge');
  }

  /** Returns the acknowledgement's delay, or null if none comes. The records may be stored even then. */
  publish(changes: readonly Change[]): number | null {
    return this.take(() => this.keep(changes));
  }

  /** The same for the records of all members. */
  private publishMembers(members: readonly MemberRecord[]): number | null {
    return this.take(() => {
      this.areMembersNotified = true;
      for (const { nodeId, index } of members) this.recorded(nodeId, index);
    });
  }

  /** Members whose latest record is not in the topic. */
  outdated(members: Iterable<{ readonly record: MemberRecord }>): string[] {
    return [...members].flatMap(({ record }) => (this.latest.get(record.nodeId) === record.index ? [] : record.nodeId));
  }

  private take(keep: () => void): number | null {
    if (!this.isUp) return null;
    const isFailing = this.random.chance(this.errorRate);
    if (!isFailing || this.random.chance(0.5)) keep();
    if (isFailing) return null;
    const afterMs = this.random.exponential(this.clock.nowMs() < this.slowUntilMs ? SLOW_ACK_MS_MEAN : ACK_MS_MEAN);
    // After a timeout the client resends records that are already stored.
    return afterMs > PUBLISH_MS_MAX ? null : afterMs;
  }

  private keep(changes: readonly Change[]): void {
    for (const change of changes) {
      this.records += 1;
      if (change.index < this.lastIndex || (change.index === this.lastIndex && change.ordinal <= this.lastOrdinal)) {
        this.duplicates += 1;
        continue;
      }
      if (change.kind === 'transition' || change.kind === 'updated')
        this.recorded(change.member.nodeId, change.member.index);
      if (this.areMembersNotified) this.skipDropped(change);
      const expected = this.agreed[this.seen];
      if (
        expected === undefined ||
        expected.index !== change.index ||
        expected.ordinal !== change.ordinal ||
        expected.term !== change.term
      ) {
        this.violate(
          `the change ${change.index}.${change.ordinal} of term ${change.term} is published where ${expected === undefined ? 'nothing' : `${expected.index}.${expected.ordinal} of term ${expected.term}`} is next`,
        );
      }
      this.seen += 1;
      this.lastIndex = change.index;
      this.lastOrdinal = change.ordinal;
    }
  }

  private recorded(nodeId: string, index: number): void {
    this.latest.set(nodeId, Math.max(index, this.latest.get(nodeId) ?? 0));
  }

  /** Whole entries are dropped, the oldest first. */
  private skipDropped(next: Change): void {
    for (let change = this.agreed[this.seen]; change !== undefined && change.index < next.index;) {
      this.seen += 1;
      this.dropped += 1;
      change = this.agreed[this.seen];
    }
    this.areMembersNotified = false;
  }
}
