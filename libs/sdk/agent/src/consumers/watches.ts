/** Holds the watched consumers of one process. They are always judged, and an agent also sends them as checks. */
import { checkNameOf, type FetchWatch, idCheckNameOf } from '@muster/consumption';
import type { Logger, MessageBus } from '@muster/contracts';
import type { OwnCheck } from '../vitals/checks.js';
import { checkNamesByWatch } from './backlogs.js';
import type { ConsumerPort, ConsumerStatus, ConsumerWatch, WatchableConsumer, WatchOptions } from './port.js';
import { watchedSubscribe } from './watch-bus.js';
import { isConfluent, watchConfluent } from './watch-confluent.js';
import { isKafkaJs, watchKafkaJs } from './watch-kafkajs.js';
import { isPlatformatic, watchPlatformatic } from './watch-platformatic.js';
import { portOf } from './watch-port.js';
import { errorText } from './error-text.js';
import { type Enrolment, Watch, type WatchHost } from './watch.js';

/** Lists what an agent does for the consumers that it watches. */
export interface WatchingMember {
  registerCheck(name: string, check: OwnCheck): () => void;
  /** Runs the check, and sends a heartbeat at once. */
  sendCheck(name: string): void;
  /** The agent's remedy is considered at every poll while the consumer is stuck. */
  remedy(watch: Watch): void;
}

export const NO_REMEDY = 'remedy needs an agent, because coordinators give out the turns: use agent.watchConsumer()';

const nothing = (): void => undefined;

export class Watches implements WatchHost {
  private readonly byCheck = new Map<string, Watch>();
  private readonly byConsumer = new WeakMap<object, ConsumerWatch>();
  private isClosed = false;

  constructor(
    readonly logger: Logger,
    private readonly member: WatchingMember | null,
  ) {}

  consumer(consumer: WatchableConsumer, options: WatchOptions): ConsumerWatch {
    const begin = this.watcherOf(consumer, options);
    this.byConsumer.get(consumer)?.close();
    const watch = begin();
    this.byConsumer.set(consumer, watch);
    return watch;
  }

  port(group: string, options: WatchOptions): ConsumerPort {
    return portOf(group, this.watch('inferred', options));
  }

  /** Watches the handlers of Muster's own bus, but not its fetches: the bus replaces a consumer that stops fetching. */
  bus(bus: MessageBus, options: WatchOptions): MessageBus['subscribe'] {
    return (subscription) => watchedSubscribe(bus, subscription, this.watch('unwatched', options));
  }

  statuses(): ConsumerStatus[] {
    return [...this.byCheck.values()].map(({ status }) => status);
  }

  enrol(watch: Watch, check: OwnCheck): Enrolment | null {
    if (this.isClosed) return null;
    const { group } = watch.judge;
    this.crashedIn(group)?.rest();
    let ordinal = 1;
    while (this.byCheck.has(checkNameOf(group, ordinal))) ordinal++;
    const name = checkNameOf(group, ordinal);
    const unregister = this.register(group, name, check);
    this.byCheck.set(name, watch);
    if (this.member !== null) checkNamesByWatch.set(watch, name);
    let unregisterId: (() => void) | null = null;
    const sendMemberId = (isWanted: boolean): void => {
      if (isWanted)
        unregisterId ??= this.register(group, idCheckNameOf(name), () => ({ ok: true, detail: watch.memberId ?? '' }));
      else {
        unregisterId?.();
        unregisterId = null;
      }
    };
    return {
      sendMemberId,
      sendAtOnce: () => this.member?.sendCheck(unregisterId === null ? name : idCheckNameOf(name)),
      withdraw: () => {
        sendMemberId(false);
        unregister();
        this.byCheck.delete(name);
        checkNamesByWatch.delete(watch);
      },
    };
  }

  stuck(watch: Watch): void {
    this.member?.remedy(watch);
  }

  close(): void {
    this.isClosed = true;
    for (const watch of this.byCheck.values()) watch.close();
  }

  private watcherOf(consumer: WatchableConsumer, options: WatchOptions): () => ConsumerWatch {
    if (isKafkaJs(consumer)) return () => watchKafkaJs(consumer, this.watch('reported', options));
    if (isConfluent(consumer)) return () => watchConfluent(consumer, this.watch('unwatched', options));
    if (isPlatformatic(consumer)) return () => watchPlatformatic(consumer, this.watch('unwatched', options));
    throw new Error(
      'this is no consumer of kafkajs, @confluentinc/kafka-javascript (its KafkaJS interface) or @platformatic/kafka; for other clients use consumerPort(group)',
    );
  }

  private watch(fetches: FetchWatch, options: WatchOptions): Watch {
    if (this.member === null && options.remedy !== undefined) throw new Error(NO_REMEDY);
    return new Watch(this, fetches, options);
  }

  /** Adds a check to the heartbeats. If they have no room for it, that is logged, and the consumer is still judged. */
  private register(group: string, name: string, check: OwnCheck): () => void {
    try {
      return this.member?.registerCheck(name, check) ?? nothing;
    } catch (error) {
      this.logger.error({ group, error: errorText(error) }, 'a consumer cannot be watched by the cluster');
      return nothing;
    }
  }

  /** Finds a crashed consumer of this group, because the application's new consumer takes the place of that one. */
  private crashedIn(group: string): Watch | undefined {
    return [...this.byCheck.values()].find(({ judge }) => judge.group === group && judge.hasCrashed);
  }
}
