/** The leader's view of consumer groups, from members and brokers. Not stored: a new leader starts afresh. */
import type { Timers } from '@muster/base';
import {
  BacklogJudge,
  withAbandonedGroups,
  MemberReports,
  RemedyTurns,
  type ReportingMember,
  withBlame,
} from '@muster/consumption';
import type { Beat, ConsumerGroups, Logger, RemedyTurn } from '@muster/contracts';
import { GroupReader, kafkaOptions } from '@muster/messaging';
import { KafkaWatch, type Reader } from './kafka-watch.js';
import type { GroupsSettings } from './settings.js';

export interface GroupWatchOptions {
  readonly readers: ReadonlyMap<string, () => Reader>;
  /** The Kafkas from whose groups crashed members are removed. */
  readonly removingIn?: readonly string[];
  /** `kafka.prefix`. */
  readonly prefix: string;
  readonly members: () => Iterable<ReportingMember>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** A request for a turn may arrive before the heartbeat that reports the stuck consumer. */
const NOT_SEEN_YET: RemedyTurn = { granted: false, waitMs: 3000 };

export class GroupWatch {
  kafkas: readonly KafkaWatch[] = [];
  private turns: RemedyTurns | null = null;
  private isClosed = false;
  readonly backlogs: BacklogJudge;

  constructor(private readonly options: GroupWatchOptions) {
    this.backlogs = new BacklogJudge(options.prefix);
  }

  get isLeading(): boolean {
    return this.turns !== null;
  }

  get removing(): readonly KafkaWatch[] {
    return this.kafkas.filter(({ name }) => this.options.removingIn?.includes(name));
  }

  lead(isLeader: boolean): void {
    if (this.isClosed || isLeader === this.isLeading) return;
    const { readers, prefix, timers, logger } = this.options;
    const recognise = () => this.reports().recognise;
    for (const kafka of this.kafkas) kafka.close();
    this.kafkas = isLeader
      ? [...readers].map(([name, open]) => new KafkaWatch({ name, open, recognise, prefix, timers, logger }))
      : [];
    this.turns = isLeader ? new RemedyTurns(timers.nowMs()) : null;
  }

  close(): void {
    this.lead(false);
    this.isClosed = true;
  }

  /**
   * Notes the backlogs in a heartbeat, and adds a failing check to that of a member that holds a stuck partition.
   * Detection does the rest.
   */
  amend(beat: Beat): Beat {
    this.backlogs.take(beat, this.options.timers.nowMs());
    for (const { blamed } of this.kafkas) {
      const verdict = blamed.get(beat.nodeId);
      if (verdict !== undefined) return withBlame(beat, verdict);
    }
    return beat;
  }

  /** With a name: only the groups of that name, and their partitions. */
  view(name: string | null = null): ConsumerGroups {
    const kafkas = this.kafkas.map((kafka) => ({
      name: kafka.name,
      problem: kafka.judge.problem,
      ...(this.removing.includes(kafka) ? { handOver: { problem: kafka.handOverProblem } } : {}),
    }));
    const groups = this.reports().merged(
      this.kafkas.flatMap((kafka) => kafka.groups),
      (merged) => this.backlogs.addTo(merged, this.options.timers.nowMs()),
    );
    if (name === null) return { kafkas, groups };
    const partitionsIn = (kafka: string | null) =>
      this.kafkas
        .find((it) => it.name === kafka)
        ?.judge.groups.get(name)
        ?.partitions() ?? [];
    return {
      kafkas,
      groups: groups.filter(({ group }) => group === name).map((it) => ({ ...it, partitions: partitionsIn(it.kafka) })),
    };
  }

  /** Like `view`, with the groups whose consumers are all DOWN. Problems leave those out: the loss is their cause. */
  shown(name: string | null): ConsumerGroups {
    const { members, prefix } = this.options;
    const view = this.view(name);
    const groups = withAbandonedGroups(members(), view.groups, prefix);
    return { ...view, groups: groups.filter(({ group }) => name === null || group === name) };
  }

  turn(nodeId: string, group: string): RemedyTurn {
    if (this.turns === null || !this.reports().isStuck(nodeId, group)) return NOT_SEEN_YET;
    const turn = this.turns.ask(group, this.options.timers.nowMs());
    if (turn.granted)
      this.options.logger.warn({ member: nodeId, group, pauseMs: turn.waitMs }, 'a stuck member may apply its remedy');
    return turn;
  }

  private reports(): MemberReports {
    return new MemberReports(this.options.members(), this.options.prefix);
  }
}

export const removingIn = ({ kafka, removeCrashed }: GroupsSettings): string[] =>
  Object.keys(kafka).filter((name) => kafka[name]?.removeCrashed ?? removeCrashed);

export const readersOf = (
  { groups, kafka }: { readonly groups: GroupsSettings; readonly kafka: Parameters<typeof kafkaOptions>[0] },
  clientId: string,
  logger: Logger,
): GroupWatchOptions['readers'] =>
  new Map(
    Object.entries(groups.kafka).map(([name, settings]) => [
      name,
      () =>
        new GroupReader(
          settings.brokers,
          {
            clientId,
            logger,
            kafka: kafkaOptions(groups.shareLogIn ? { ...kafka, prefix: settings.prefix } : settings),
          },
          removingIn(groups).includes(name),
        ),
    ]),
  );
