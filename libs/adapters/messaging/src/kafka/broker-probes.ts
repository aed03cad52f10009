/** Queries individual brokers for the broker list, each over its own connection, and updates the roster. */
import { withinMsOrThrow } from '@muster/base';
import { BusError } from '@muster/contracts';
import { Signal } from '../shared/signal.js';
import { BrokerRoster } from './broker-roster.js';
import type { FencedClient } from './fenced-client.js';
import { type BrokerLister, brokerLister } from './internals/clusters.js';

/** A broker that has not answered after this long is not waited for: the next one is asked too. Milliseconds. */
const NEXT_AFTER_MS = 500;
/** Number of brokers queried after a failure: enough to outvote one that is cut off from the others. */
const WITNESSES = 3;

export interface ProbeParts {
  readonly seeds: readonly string[];
  readonly timeoutMs: number;
  /** Creates a client with this address as its only bootstrap broker. */
  open(address: string): Promise<FencedClient>;
  onLost(address: string): void;
}

interface Probe {
  readonly client: Promise<FencedClient>;
  readonly list: Promise<BrokerLister>;
  pending: Promise<readonly string[]> | null;
}

export class BrokerProbes {
  readonly roster: BrokerRoster;
  readonly #probes = new Map<string, Probe>();
  #isClosed = false;

  constructor(private readonly parts: ProbeParts) {
    this.roster = new BrokerRoster(parts.seeds);
  }

  /**
   * Resolves as soon as one broker answers at the address that Kafka names for it. Otherwise rejects with the most
   * informative error. Normally only one connection is kept, however many brokers there are.
   */
  async round(isTroubled: boolean): Promise<void> {
    const witnesses = isTroubled ? this.#serving().slice(0, WITNESSES) : [];
    for (const address of witnesses) this.#ask(address).catch(() => undefined);
    const answering = await this.#firstToAnswer();
    for (const address of this.#probes.keys())
      if (address !== answering && !witnesses.includes(address)) this.#drop(address);
  }

  close(): void {
    this.#isClosed = true;
    for (const address of this.#probes.keys()) this.#drop(address);
  }

  #serving(): readonly string[] {
    return this.roster.candidates().filter((address) => this.roster.listed.includes(address));
  }

  async #firstToAnswer(): Promise<string> {
    const settled = new Signal();
    const probed = new Set<string>();
    const errors = new Map<string, unknown>();
    const answered = new Set<string>();
    for (;;) {
      const serving = this.#serving();
      const found = serving.find((address) => answered.has(address));
      if (found !== undefined) return found;
      const untried = [...serving, ...this.roster.candidates()].find((address) => !probed.has(address));
      if (untried !== undefined) {
        probed.add(untried);
        void this.#ask(untried)
          .then(
            () => answered.add(untried),
            (error: unknown) => errors.set(untried, error),
          )
          .then(() => settled.ring());
      } else if (answered.size + errors.size === probed.size) {
        throw errors.get(serving[0] ?? '') ?? errors.values().next().value ?? new Error('it lists no broker');
      }
      await settled.wait(NEXT_AFTER_MS);
    }
  }

  #ask(address: string): Promise<readonly string[]> {
    if (this.#isClosed) return Promise.reject(new Error('the bus was closed by this process'));
    const probe = this.#probes.get(address) ?? this.#open(address);
    return (probe.pending ??= this.#exchange(address, probe));
  }

  async #exchange(address: string, probe: Probe): Promise<readonly string[]> {
    const { timeoutMs } = this.parts;
    const isCurrent = (): boolean => this.#probes.get(address) === probe;
    try {
      const late = (): Error => new BusError('BUS_TIMEOUT', true, `no answer within ${timeoutMs} ms`);
      const answer = probe.list.then((list) => list());
      const brokers = await withinMsOrThrow(answer, timeoutMs, late);
      if (isCurrent()) for (const lost of this.roster.answered(address, brokers)) this.parts.onLost(lost);
      return brokers;
    } catch (error) {
      if (isCurrent()) this.#drop(address);
      throw error;
    } finally {
      probe.pending = null;
    }
  }

  #open(address: string): Probe {
    const client = this.parts.open(address);
    const probe = { client, list: client.then(({ kafka }) => brokerLister(kafka)), pending: null };
    this.#probes.set(address, probe);
    return probe;
  }

  #drop(address: string): void {
    this.#probes
      .get(address)
      ?.client.then((client) => client.retire())
      .catch(() => undefined);
    this.#probes.delete(address);
    this.roster.forget(address);
  }
}
