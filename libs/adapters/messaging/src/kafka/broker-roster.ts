/**
 * Tracks the brokers of a Kafka cluster from their metadata: which to query next, and which are lost. Pure.
 *
 * A broker is lost only when the others no longer list it. Silence alone proves nothing: this process may be the slow
 * one, and Kafka moves no partition leader before it has dropped the broker.
 */

/** Addresses are `host:port`. */
export class BrokerRoster {
  /** The brokers that each answering broker lists, in the order of their first answers. */
  readonly #lists = new Map<string, readonly string[]>();
  /** Every broker that was ever listed, the latest last. */
  readonly #known = new Set<string>();
  #listed: readonly string[] = [];
  #lost: ReadonlySet<string> = new Set();

  constructor(private readonly seeds: readonly string[]) {}

  /** Brokers in service, as of the latest answer. */
  get listed(): readonly string[] {
    return this.#listed;
  }

  get lost(): ReadonlySet<string> {
    return this.#lost;
  }

  /** Addresses to query, the best first. The configured ones come last, because they may lead to any broker. */
  candidates(): readonly string[] {
    const answering = [...this.#lists.keys()].filter((address) => !this.#lost.has(address));
    return [...new Set([...answering, ...this.#listed, ...this.seeds])];
  }

  /** The broker at `address` lists `brokers`. Returns those that are lost as of this answer. */
  answered(address: string, brokers: readonly string[]): readonly string[] {
    for (const broker of brokers) {
      this.#known.delete(broker);
      this.#known.add(broker);
    }
    for (const oldest of [...this.#known].slice(0, -Math.max(KNOWN_MAX, brokers.length))) this.#known.delete(oldest);
    if (this.#known.has(address)) this.#lists.set(address, brokers);
    const before = this.#lost;
    const lost = [...this.#known].filter((broker) => this.#isGivenUp(broker));
    // If all brokers count as lost, the cluster is split. Either side may be right, so drop none.
    this.#lost = new Set(lost.length === this.#known.size ? [] : lost);
    if (!this.#lost.has(address)) this.#listed = brokers.filter((broker) => !this.#lost.has(broker));
    return [...this.#lost].filter((broker) => !before.has(broker));
  }

  /** Discards the last list of a broker that did not answer, or is no longer queried. */
  forget(address: string): void {
    this.#lists.delete(address);
  }

  /** Call when no broker answers. Lost brokers become candidates again, because they may be the first to return. */
  reset(): void {
    this.#lists.clear();
    this.#lost = new Set();
  }

  /** A broker that is cut off from the others goes on listing itself, so its own list does not count. */
  #isGivenUp(broker: string): boolean {
    const others = [...this.#lists].filter(([address]) => address !== broker);
    return others.length > 0 && others.every(([, brokers]) => !brokers.includes(broker));
  }
}

/** Limit of remembered addresses, because those of replaced brokers would accumulate. */
const KNOWN_MAX = 256;
