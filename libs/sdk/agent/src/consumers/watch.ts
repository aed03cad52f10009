/** Runs the timer and the heartbeat check of one watched consumer. Both exist only between `begin` and `rest`. */
import { inspect } from 'node:util';
import { checkOf, ConsumerJudge, type ConsumerState, type FetchWatch, POLL_INSIDE_MS } from '@muster/consumption';
import type { Logger, TopicPartition } from '@muster/contracts';
import { formatVerdict } from '@muster/wording';
import { safely } from '../hooks/guards.js';
import type { OwnCheck } from '../vitals/checks.js';
import type { ConsumerStatus, WatchOptions } from './port.js';

export interface Enrolment {
  /** Adds or removes the check that carries the member id of a stuck consumer. */
  sendMemberId(isWanted: boolean): void;
  sendAtOnce?(): void;
  withdraw(): void;
}

/** Describes a consumer's place in its group. The values come from a library, so they are checked before use. */
export interface Holding {
  /** Holds the id of the Kafka cluster, if the client shows it. */
  readonly kafka?: unknown;
  readonly sessionMs: unknown;
  readonly isJoining: boolean;
  readonly subscribed: readonly string[];
  readonly held: readonly TopicPartition[];
  readonly countPartitions: (topic: string) => number | undefined;
}

const LIVENESS_GRACE_MS = 30_000;

export interface WatchHost {
  readonly logger: Logger;
  /** Adds a watch's check to the heartbeats. Returns null if the agent has stopped. */
  enrol(watch: Watch, check: OwnCheck): Enrolment | null;
  /** The watch calls this method at every poll while its consumer is stuck. */
  stuck(watch: Watch): void;
}

export class Watch {
  readonly judge: ConsumerJudge;
  current: ConsumerState = { state: 'joining' };
  /** This function runs before each poll, to report the state for which the client emits no events. */
  beforeLook: () => void = () => undefined;
  /** Reads which partitions the consumer holds. The function is absent for a client that does not show them. */
  readHolding?: () => Holding | undefined;
  private joinedAs: string | null = null;
  private timer: NodeJS.Timeout | undefined;
  private enrolment: Enrolment | null = null;
  /** Says how long the consumer has been stuck in a way that a restart would cure, and is null at other times. */
  private curableMs: number | null = null;
  private isClosed = false;

  constructor(
    private readonly host: WatchHost,
    fetches: FetchWatch,
    readonly options: WatchOptions,
  ) {
    requireWatchOptions(options);
    this.judge = new ConsumerJudge(fetches, options.patienceMs);
  }

  get status(): ConsumerStatus {
    const { current } = this;
    const graceMs = this.options.livenessGraceMs ?? LIVENESS_GRACE_MS;
    return {
      group: this.judge.group,
      ...(current.state === 'stuck'
        ? { state: 'stuck', cause: current.cause, reason: formatVerdict(current.verdict) }
        : current),
      needsRestart: this.curableMs !== null && this.curableMs >= graceMs,
    };
  }

  begin(group: string): void {
    if (this.isClosed || this.enrolment !== null) return;
    this.judge.group = group;
    this.enrolment = this.host.enrol(this, () => checkOf(this.current, this.memberId));
    if (this.enrolment !== null) this.timer = setInterval(() => safely(() => this.poll()), POLL_INSIDE_MS).unref();
  }

  get memberId(): string | null {
    return this.joinedAs;
  }

  /**
   * A new member id is sent at once. The regular schedule takes up to two intervals, and if the process died meanwhile,
   * its partitions would not be handed over.
   */
  set memberId(memberId: string | null) {
    const isNew = memberId !== null && memberId !== this.joinedAs;
    this.joinedAs = memberId;
    if (isNew) this.enrolment?.sendAtOnce?.();
  }

  /** Stops the timer and the check, because the application has stopped its consumer. `begin` may start them again. */
  rest(): void {
    clearInterval(this.timer);
    this.enrolment?.withdraw();
    this.enrolment = this.curableMs = null;
    this.judge.joining();
    this.judge.assigned([]);
    this.current = { state: 'joining' };
  }

  close(): void {
    this.isClosed = true;
    this.rest();
  }

  private poll(): void {
    const { group } = this.judge;
    const wasStuck = this.current.state === 'stuck';
    this.beforeLook();
    if (this.enrolment === null) return;
    const current = (this.current = this.judge.poll(performance.now()));
    this.curableMs = this.judge.needsRestart ? (this.curableMs ?? -POLL_INSIDE_MS) + POLL_INSIDE_MS : null;
    this.enrolment?.sendMemberId(current.state === 'stuck' && this.memberId !== null);
    if (current.state !== 'stuck') {
      if (wasStuck) this.host.logger.info({ group }, 'the consumer is no longer stuck');
      return;
    }
    if (!wasStuck)
      this.host.logger.warn(
        { group, cause: current.cause, reason: formatVerdict(current.verdict) },
        'a consumer is stuck',
      );
    this.host.stuck(this);
  }
}

export function requireWatchOptions({ patienceMs, livenessGraceMs, remedy, group, ...others }: WatchOptions): void {
  const [unknown] = Object.keys(others);
  if (unknown !== undefined)
    throw new Error(
      `a watched consumer has no option ${unknown}: there are patienceMs, livenessGraceMs, group and, with an agent, remedy`,
    );
  if (remedy !== undefined && remedy !== 'exit' && typeof remedy !== 'function')
    throw new Error(`remedy is ${inspect(remedy)}: give it 'exit', or a function that replaces the consumer`);
  if (group !== undefined) requireGroup(group);
  for (const [name, ms = 0] of Object.entries({ patienceMs, livenessGraceMs }))
    if (!Number.isFinite(ms) || ms < 0)
      throw new Error(`${name} is ${inspect(ms)}: give it a number of milliseconds, such as 60000`);
}

export function requireGroup(group: string): void {
  if (typeof group !== 'string' || group === '')
    throw new Error(`the group is ${inspect(group)}: give the id of the consumer group, such as 'billing'`);
}
