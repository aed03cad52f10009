/** Removes dead members from their Kafka groups, and records that as an event. `consumption` decides when it may. */
import { messageOf, type Timers } from '@muster/base';
import {
  type Death,
  type GroupSeat,
  permissionFor,
  removalText,
  type ReportingMember,
  seatsIn,
  unclaimed,
} from '@muster/consumption';
import type { Logger } from '@muster/contracts';
import { type Change, HOLDS_FROM } from '@muster/membership';
import type { Cluster } from '../agreement/cluster.js';
import type { Detection } from '../detection/detection.js';
import type { KafkaWatch } from './kafka-watch.js';

export interface HandOverOptions {
  readonly cluster: Pick<Cluster, 'membership' | 'leaderState' | 'propose' | 'stateVersion'>;
  readonly detection: Pick<Detection, 'incarnation' | 'pulse' | 'why'>;
  readonly members: () => Iterable<ReportingMember>;
  /** The Kafka clusters from whose groups members may be removed. None unless this coordinator leads. */
  readonly kafkas: () => readonly Pick<KafkaWatch, 'name' | 'groupsReportedAs' | 'remove'>[];
  /** True only if every other living coordinator answers that it has no open lane from the member. */
  readonly haveOthersLost: (nodeId: string) => Promise<boolean>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** By then the broker has ended the session of a client with default settings, or is about to. */
const TRYING_MS_MAX = 30_000;
const PAUSE_MS = 500;

export class HandOver {
  private isClosed = false;

  constructor(private readonly options: HandOverOptions) {}

  /** Runs on every coordinator, so that a new leader can finish its predecessor's removals. */
  follow(changes: readonly Change[]): void {
    const { detection, timers } = this.options;
    for (const change of changes) {
      if (change.kind !== 'transition' || change.member.status !== 'DOWN') continue;
      const { member, failure, index } = change;
      if (detection.incarnation(member.nodeId) !== member.incarnation) continue;
      const seats = seatsIn(detection.pulse(member.nodeId, timers.nowMs())?.vitals ?? null);
      if (seats.length > 0) void this.pursue({ member, failure, seats }, index);
    }
  }

  close(): void {
    this.isClosed = true;
  }

  /** Never rejects. */
  private async pursue(death: Death, verdictIndex: number): Promise<void> {
    const { timers, members, kafkas } = this.options;
    const endMs = timers.nowMs() + TRYING_MS_MAX;
    /** Null until the first attempt. */
    let open: readonly GroupSeat[] | null = null;
    for (let pauseMs = 0; open?.length !== 0 && timers.nowMs() < endMs; pauseMs = PAUSE_MS) {
      await new Promise<void>((resolve) => timers.wakeAfter(pauseMs, resolve));
      if (this.isClosed) return;
      if (kafkas().length === 0) continue;
      const permission = this.permission(death, verdictIndex);
      if (permission === 'leave') return;
      if (permission === 'wait') continue;
      if (permission === 'ask-peers' && !(await this.options.haveOthersLost(death.member.nodeId))) continue;
      if (this.permission(death, verdictIndex) === 'leave') return;
      open = await this.attempt(death, open ?? unclaimed(death.seats, members()));
    }
  }

  private permission(death: Death, verdictIndex: number): ReturnType<typeof permissionFor> {
    const { membership } = this.options.cluster;
    const { nodeId } = death.member;
    const verdict = this.options.detection.why(nodeId)?.lastVerdict;
    return permissionFor(death, {
      record: membership.member(nodeId)?.record,
      brakes: membership.brakes(),
      // Only the coordinator that proposed the verdict has its evidence, from a moment after the commit.
      hasHungUp: verdict?.index === verdictIndex ? verdict.evidence.hasHungUp === true : null,
    });
  }

  /** Resolves with the seats that need another attempt. */
  private async attempt({ member: { nodeId } }: Death, seats: readonly GroupSeat[]): Promise<GroupSeat[]> {
    const removedFrom = new Set<string>();
    const areSettled = await Promise.all(seats.map((seat) => this.vacate(nodeId, seat, removedFrom)));
    if (removedFrom.size > 0) await this.record(nodeId, [...removedFrom].toSorted());
    return seats.filter((_, at) => !areSettled[at]);
  }

  /** Agents do not say which Kafka they read, but a member id is unique. A new group is listed in the next round. */
  private async vacate(
    nodeId: string,
    { group: reported, memberId }: GroupSeat,
    removedFrom: Set<string>,
  ): Promise<boolean> {
    const { kafkas, logger } = this.options;
    const tries = kafkas().flatMap((kafka) =>
      kafka.groupsReportedAs(reported).map(async (group) => {
        const facts = { member: nodeId, kafka: kafka.name, group, memberId };
        try {
          const outcome = await kafka.remove(group, memberId);
          if (outcome === 'removed') removedFrom.add(group);
          const level = outcome === 'refused' || outcome === 'unsupported' ? 'warn' : 'info';
          logger[level]({ ...facts, outcome }, OUTCOMES[outcome]);
          return true;
        } catch (error) {
          logger.debug({ ...facts, error: messageOf(error) }, 'a dead consumer could not be removed yet');
          return false;
        }
      }),
    );
    return tries.length > 0 && (await Promise.all(tries)).every(Boolean);
  }

  private async record(nodeId: string, groups: readonly string[]): Promise<void> {
    const { cluster, timers } = this.options;
    if (cluster.stateVersion < HOLDS_FROM.note) return;
    const { term } = cluster.leaderState();
    await cluster.propose({
      kind: 'note',
      nodeId,
      term,
      atUnixMs: timers.nowUnixMs(),
      reason: { kind: 'text', text: removalText(groups) },
    });
  }
}

const OUTCOMES = {
  removed: 'a dead consumer was removed from its group',
  absent: 'a dead consumer is no longer in its group',
  static: 'a dead consumer is left in its group: it is a static member',
  refused: 'a dead consumer cannot be removed: allow Read on its group',
  unsupported: 'a dead consumer is left in its group: brokers before Kafka 2.4 do not tell static members',
} as const;
