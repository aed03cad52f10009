/** The verdict on the Kafka consumers of this process, for a liveness probe. Needs no agent and no cluster. */
import type { Logger } from '@muster/contracts';
import { loggerOf, type TextLogger } from '../runtime/logger.js';
import type { ConsumerPort, ConsumerStatus, ConsumerWatch, Liveness, WatchableConsumer, WatchOptions } from './port.js';
import { requireWatchOptions } from './watch.js';
import { NO_REMEDY, Watches } from './watches.js';

/** `patienceMs` and `livenessGraceMs` apply to every consumer that sets none of its own. */
export interface ConsumerHealthOptions extends Pick<WatchOptions, 'patienceMs' | 'livenessGraceMs'> {
  /** Default: a line on standard error when a consumer gets stuck. */
  readonly logger?: Logger | TextLogger | false | undefined;
}

/** What an indicator of `@nestjs/terminus` returns. */
export type ConsumerIndicator<Key extends string> = Record<
  Key,
  { status: 'up' | 'down'; message?: string; consumers: readonly ConsumerStatus[] }
>;

export class ConsumerHealth {
  private watches: Watches;
  private readonly defaults: WatchOptions;

  constructor({ logger, ...defaults }: ConsumerHealthOptions = {}) {
    requireWatchOptions(defaults);
    if ('remedy' in defaults) throw new Error(NO_REMEDY);
    this.defaults = defaults;
    this.watches = new Watches(
      loggerOf(logger, () => 'consumers'),
      null,
    );
  }

  /** @internal Creates the instance that shares the watches of an agent. Applications use `Agent.consumerHealth`. */
  static of(watches: Watches): ConsumerHealth {
    const health = new ConsumerHealth({ logger: false });
    health.watches = watches;
    return health;
  }

  /** Call it before the consumer runs. */
  watch(consumer: WatchableConsumer, options: WatchOptions = {}): ConsumerWatch {
    return this.watches.consumer(consumer, { ...this.defaults, ...options });
  }

  /** For any other client: the application reports its consumer's activity to the port. */
  consumerPort(group: string, options: WatchOptions = {}): ConsumerPort {
    return this.watches.port(group, { ...this.defaults, ...options });
  }

  /** Answers at once, from past observations. Liveness fails only for faults that a restart would cure. */
  status(): Liveness {
    const consumers = this.watches.statuses();
    const reasons = consumers.filter(({ needsRestart }) => needsRestart).map(({ reason }) => reason);
    return { isAlive: reasons.length === 0, reason: reasons.join('. '), consumers };
  }

  /** The same for Terminus: `health.check([() => consumers.indicator('kafka')])`. */
  indicator<Key extends string = 'consumers'>(key: Key = 'consumers' as Key): ConsumerIndicator<Key> {
    const { isAlive, reason: message, consumers } = this.status();
    const result = isAlive ? { status: 'up', consumers } : { status: 'down', message, consumers };
    return { [key]: result } as ConsumerIndicator<Key>;
  }
}
