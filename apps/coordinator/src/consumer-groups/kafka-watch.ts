/** Polls one Kafka cluster for its consumer groups while this coordinator leads. */
import type { Timers } from '@muster/base';
import {
  isReportedAs,
  KafkaJudge,
  POLL_OUTSIDE_MS,
  missingRightText,
  type Recognise,
  type Removal,
} from '@muster/consumption';
import type { ConsumerGroup, ConsumerVerdict, Logger } from '@muster/contracts';
import type { GroupReader } from '@muster/messaging';

export type Reader = Pick<GroupReader, 'read' | 'resolve' | 'remove' | 'close'>;

export interface KafkaWatchOptions {
  readonly name: string;
  /** Throws when a file that the settings name cannot be used. */
  readonly open: () => Reader;
  readonly recognise: () => Recognise;
  /** `kafka.prefix`. */
  readonly prefix: string;
  readonly timers: Timers;
  readonly logger: Logger;
}

export class KafkaWatch {
  readonly judge = new KafkaJudge();
  groups: readonly ConsumerGroup[] = [];
  /** By node id. */
  blamed = new Map<string, ConsumerVerdict>();
  /** False until the first round has ended. */
  wasQueried = false;
  /** Since when not all brokers answer; null while they do. */
  silentSinceUnixMs: number | null = null;
  /** Groups whose members the brokers do not let us remove. */
  private forbidden = new Set<string>();
  private reader: Reader | null = null;
  private timer: { cancel(): void } | null = null;
  private isClosed = false;

  constructor(private readonly options: KafkaWatchOptions) {
    void this.round();
  }

  get name(): string {
    return this.options.name;
  }

  get isAnswering(): boolean {
    return this.silentSinceUnixMs === null;
  }

  /** What keeps crashed members from being removed; empty when nothing does. Groups without a member do not matter. */
  get handOverProblem(): string {
    const groups = this.groups.filter(({ group, members }) => members.length > 0 && this.forbidden.has(group));
    return groups.length === 0 ? '' : missingRightText(groups.map(({ group }) => group).toSorted());
  }

  groupsReportedAs(reported: string): string[] {
    return [...this.judge.groups.keys()].filter((group) => isReportedAs(group, reported, this.options.prefix));
  }

  /** Rejects when another attempt may succeed. */
  async remove(group: string, memberId: string): Promise<Removal> {
    if (this.reader === null || this.isClosed) throw new Error('the brokers are not connected');
    return this.reader.remove(group, memberId);
  }

  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
    this.reader?.close();
  }

  /** Never rejects. */
  private async round(): Promise<void> {
    const { timers, logger, open, recognise } = this.options;
    const dueMs = timers.nowMs() + POLL_OUTSIDE_MS;
    const problemBefore = this.judge.problem;
    try {
      const reading = await (this.reader ??= open()).read();
      if (this.isClosed) return;
      this.roundEnded(reading.isComplete);
      this.forbidden = new Set(reading.groups.filter(({ mayRemove }) => mayRemove === false).map(({ group }) => group));
      const doubts = this.judge.take(reading, timers.nowMs(), recognise());
      this.publish();
      await this.reader.resolve(doubts);
    } catch (error) {
      this.roundEnded(false);
      this.judge.problem = (error as Error).message;
    }
    const { problem } = this.judge;
    if (!this.isAnswering && problem !== problemBefore)
      logger.warn({ kafka: this.name, problem }, 'consumer groups cannot be watched');
    if (!this.isClosed)
      this.timer = timers.wakeAfter(Math.max(POLL_OUTSIDE_MS / 5, dueMs - timers.nowMs()), () => void this.round());
  }

  private roundEnded(isComplete: boolean): void {
    this.wasQueried = true;
    this.silentSinceUnixMs = isComplete ? null : (this.silentSinceUnixMs ?? this.options.timers.nowUnixMs());
  }

  private publish(): void {
    const wereStuck = new Set(this.groups.filter(({ state }) => state === 'stuck').map(({ group }) => group));
    this.blamed = new Map();
    this.groups = [...this.judge.groups.values()].map((judge) => {
      const summary = { kafka: this.name, ...judge.summary() };
      const { kafka, group, state, detail } = summary;
      for (const [nodeId, verdict] of judge.blamed()) this.blamed.set(nodeId, verdict);
      if (state === 'stuck' && !wereStuck.has(group))
        this.options.logger.warn({ kafka, group, detail }, 'a consumer group is stuck');
      return summary;
    });
  }
}
