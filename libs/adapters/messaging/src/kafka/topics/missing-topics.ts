/**
 * Notices when a topic that this process has prepared is deleted, or is absent from the Kafka that now answers at the
 * same address. It creates the topic again if it may, and reports it until it is back.
 */
import { LogThrottle, messageOf, type Timer, type Timers } from '@muster/base';
import type { Logger, TopicSpec } from '@muster/contracts';

const CHECK_EVERY_MS = 10_000;
const WARN_EVERY_MS = 600_000;

export interface MissingTopicsOptions {
  readonly exists: (name: string) => Promise<boolean>;
  /** Creates the topic, or gives an existing one the settings that it lacks. */
  readonly prepare: (topic: TopicSpec) => Promise<void>;
  readonly timers: Pick<Timers, 'nowMs' | 'wakeAfter'>;
  readonly logger: Pick<Logger, 'debug' | 'info' | 'warn'>;
}

export class MissingTopics {
  readonly #watched = new Map<string, TopicSpec>();
  readonly #missing = new Set<string>();
  readonly #warnings = new LogThrottle(WARN_EVERY_MS);
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(private readonly options: MissingTopicsOptions) {}

  watch(topics: readonly TopicSpec[]): void {
    for (const topic of topics) this.#watched.set(topic.name, topic);
    if (this.#timer === undefined) this.#schedule();
  }

  /** For each watched topic, whether the last check missed it. */
  byTopic(): ReadonlyMap<string, boolean> {
    return new Map([...this.#watched.keys()].map((name) => [name, this.#missing.has(name)]));
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    if (this.#isClosed) return;
    this.#timer = this.options.timers.wakeAfter(CHECK_EVERY_MS, () => void this.#checkAll(), { holdsProcess: false });
  }

  /** Never rejects. */
  async #checkAll(): Promise<void> {
    try {
      for (const topic of this.#watched.values()) await this.#check(topic);
    } catch (error) {
      this.options.logger.debug({ error: messageOf(error) }, 'topics cannot be checked now');
    }
    this.#schedule();
  }

  /** A topic is created only at the second check that misses it, so that an operator has time to create it anew. */
  async #check(topic: TopicSpec): Promise<void> {
    const { exists, prepare, logger, timers } = this.options;
    const { name } = topic;
    const isPresent = await exists(name);
    if (!this.#missing.has(name)) {
      if (isPresent) return;
      this.#missing.add(name);
      return logger.warn({ topic: name }, 'a topic is missing, or hidden from this process');
    }
    if (isPresent) this.#missing.delete(name);
    try {
      await prepare(topic);
      this.#missing.delete(name);
      logger.info({ topic: name }, 'a topic that was missing exists again');
    } catch (error) {
      if (this.#warnings.admit(name, timers.nowMs()) !== null)
        logger.warn({ topic: name, error: messageOf(error) }, 'a topic that was missing cannot be prepared');
    }
  }
}
