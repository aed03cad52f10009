/**
 * Which brokers a Kafka has, by the answers of its brokers: whom to ask next, and which ones Kafka has given up. Pure.
 *
 * A broker is lost only on the word of the others. Silence alone proves nothing: the process that asks may be the slow
 * one, and Kafka moves no leader before it has given the broker up.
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

  /** The most promising first. The configured addresses come last, because they may stand for any broker. */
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
    // Brokers that disown each other are split. Any of them may be the right one.
    this.#lost = new Set(lost.length === this.#known.size ? [] : lost);
    if (!this.#lost.has(address)) this.#listed = brokers.filter((broker) => !this.#lost.has(broker));
    return [...this.#lost].filter((broker) => !before.has(broker));
  }

  /** The broker did not answer, or is no longer asked: its last list counts no more. */
  forget(address: string): void {
    this.#lists.delete(address);
  }

  /** No broker answers. Those that were lost may be the first to return. */
  reset(): void {
    this.#lists.clear();
    this.#lost = new Set();
  }

  /** A broker that is cut off from the others goes on listing itself, so its own word does not count. */
  #isGivenUp(broker: string): boolean {
    const others = [...this.#lists].filter(([address]) => address !== broker);
    return others.length > 0 && others.every(([, brokers]) => !brokers.includes(broker));
  }
}

/** Brokers that are replaced leave their addresses behind. */
const KNOWN_MAX = 256;
