/** The watched consumers of one agent. Made when the first is watched. */
import { checkNameOf } from '@muster/consumption';
import type { Logger, MessageBus } from '@muster/contracts';
import type { CheckFunction } from '../vitals/checks.js';
import type { ConsumerPort, ConsumerWatch, KafkaJsConsumer, WatchOptions } from './port.js';
import { Remedies, type RemedyHost } from './remedies.js';
import { watchedSubscribe } from './watch-bus.js';
import { requireKafkaJs, watchKafkaJs } from './watch-kafkajs.js';
import { portOf } from './watch-port.js';
import { errorText, Watch, type WatchHost } from './watch.js';

export class Watches implements WatchHost {
  readonly logger: Logger;
  private readonly remedies: Remedies;
  private readonly byCheck = new Map<string, Watch>();
  private readonly byConsumer = new WeakMap<object, ConsumerWatch>();
  private isClosed = false;

  constructor(
    host: RemedyHost,
    private readonly registerCheck: (name: string, check: CheckFunction) => () => void,
  ) {
    this.logger = host.logger;
    this.remedies = new Remedies(host);
  }

  kafkaJs(consumer: KafkaJsConsumer, options: WatchOptions): ConsumerWatch {
    requireKafkaJs(consumer);
    this.byConsumer.get(consumer)?.close();
    const watch = watchKafkaJs(consumer, new Watch(this, 'reported', options));
    this.byConsumer.set(consumer, watch);
    return watch;
  }

  port(group: string, options: WatchOptions): ConsumerPort {
    return portOf(group, new Watch(this, 'inferred', options));
  }

  /** The bus replaces a consumer whose fetches have ended, so only handlers are watched. */
  bus(bus: MessageBus, options: WatchOptions): MessageBus['subscribe'] {
    return (subscription) => watchedSubscribe(bus, subscription, new Watch(this, 'unwatched', options));
  }

  enrol(watch: Watch, check: CheckFunction): (() => void) | null {
    if (this.isClosed) return null;
    const { group } = watch.judge;
    this.crashedIn(group)?.rest();
    let ordinal = 1;
    while (this.byCheck.has(checkNameOf(group, ordinal))) ordinal++;
    const name = checkNameOf(group, ordinal);
    try {
      const unregister = this.registerCheck(name, check);
      this.byCheck.set(name, watch);
      return () => {
        unregister();
        this.byCheck.delete(name);
      };
    } catch (error) {
      this.logger.error({ group, error: errorText(error) }, 'a consumer cannot be watched');
      return null;
    }
  }

  stuck(watch: Watch): void {
    void this.remedies.consider(watch);
  }

  close(): void {
    this.isClosed = true;
    for (const watch of this.byCheck.values()) watch.close();
  }

  /** Applications answer a crash with a new consumer, which takes the place of the old one. */
  private crashedIn(group: string): Watch | undefined {
    return [...this.byCheck.values()].find(({ judge }) => judge.group === group && judge.hasCrashed);
  }
}
