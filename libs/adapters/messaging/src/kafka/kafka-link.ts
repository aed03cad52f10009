/**
 * Tracks whether Kafka is reachable: one small request every few seconds, more often while there is trouble. It is up
 * as long as any broker answers.
 *
 * Owns the admin clients, and creates separate clients for producers and consumers. Each starts at a broker that
 * answers, and loses its connections to a broker that Kafka no longer lists.
 */
import { type BackOff, jitteredBackOffMs, withinMsOrThrow } from '@muster/base';
import { BusError, type BusStatus } from '@muster/contracts';
import type { Admin, KafkaConfig } from 'kafkajs';
import type { BusSettings } from '../shared/options.js';
import { Refusals } from '../shared/refusals.js';
import { Signal } from '../shared/signal.js';
import { statusAfter } from '../shared/status.js';
import { BrokerProbes } from './broker-probes.js';
import { type FencedClient, fencedClient, type KafkaLibrary } from './fenced-client.js';
import { restIdleQueues } from './internals/idle-queues.js';
import { quickenKafkajs } from './internals/quicken-kafkajs.js';
import { busErrorOf, withRemedy } from './kafka-errors.js';
import { teachCodecs } from './records/codecs.js';
import { logInOf } from './security/log-in.js';
import { type OpenSocket, seedOf, socketOpener } from './security/sockets.js';
import type { BrokerFacts } from './topics/wanted-topic.js';

const PROBE_EVERY_MS = 3000;
/** Faster probing after a failure or a slow answer. Lasts longer than Kafka needs to drop a broker (9 s by default). */
const TROUBLE = { probeEveryMs: 500, forMs: 15_000 } as const;
const PROBE_TIMEOUT_MS_MAX = 3000;
const RETURN: BackOff = { pauseMsMin: 200, pauseMsMax: 2000 };
/** A log-in that was refused is repeated slowly: accounts are locked after a few of them. */
const RETURN_REFUSED: BackOff = { pauseMsMin: 1000, pauseMsMax: 15_000 };

interface AdminClient {
  readonly client: FencedClient;
  readonly admin: Admin;
}

/**
 * An admin client of kafkajs remembers each topic whose offsets it has read, and fails most requests once that topic
 * is deleted. So topics are created by a client that never reads offsets, and the client that follows the offsets of
 * written topics is replaced after a failure.
 */
type AdminPurpose = 'general' | 'topics' | 'offsets';

interface Retry {
  readonly initialRetryTime: number;
  readonly maxRetryTime: number;
  readonly retries: number;
}

export class KafkaLink {
  readonly changed = new Signal();
  readonly refusals = new Refusals();
  #status: BusStatus = { state: 'connecting', detail: '', sinceUnixMs: Date.now() };
  readonly #suspicion = new Signal();
  readonly #library: Promise<KafkaLibrary>;
  readonly #openSocket: OpenSocket;
  readonly #logIn: Pick<KafkaConfig, 'sasl'>;
  readonly #probes: BrokerProbes;
  readonly #clients = new Set<FencedClient>();
  readonly #admins = new Map<AdminPurpose, Promise<AdminClient>>();
  /** Monotonic. */
  #troubleEndsMs = 0;
  #isClosed = false;

  constructor(
    readonly brokers: readonly string[],
    readonly settings: BusSettings,
    private readonly onChange: (state: BusStatus['state']) => void,
  ) {
    const { sasl, tls = sasl !== undefined } = settings.kafka;
    this.#openSocket = socketOpener(tls, settings.logger);
    this.#logIn = sasl === undefined ? {} : { sasl: logInOf(sasl) };
    quickenKafkajs();
    this.#library = Promise.all([import('kafkajs'), restIdleQueues()]).then(([module]) => {
      const library = module.default as unknown as KafkaLibrary;
      teachCodecs(library.CompressionCodecs);
      return library;
    });
    this.#probes = new BrokerProbes({
      seeds: brokers,
      timeoutMs: Math.min(PROBE_TIMEOUT_MS_MAX, settings.requestTimeoutMs),
      open: (address) => this.#client([address], { initialRetryTime: 50, maxRetryTime: 50, retries: 0 }, () => false),
      onLost: (address) => this.#cut(address),
    });
    void this.#watch();
  }

  library(): Promise<KafkaLibrary> {
    return this.#library;
  }

  status(): BusStatus {
    return this.refusals.in(this.#status);
  }

  brokerFacts(): BrokerFacts {
    return {
      addresses: this.brokers.join(','),
      count: this.#probes.roster.listed.length,
      copies: this.settings.kafka.replicationFactor,
    };
  }

  isUp(): boolean {
    return this.#status.state === 'up';
  }

  /** Probes the brokers now, because a caller saw a failure. */
  suspect(): void {
    const wasTroubled = this.#isTroubled();
    this.#troubleEndsMs = performance.now() + TROUBLE.forMs;
    if (!wasTroubled || !this.isUp()) this.#suspicion.ring();
  }

  downError(): BusError {
    if (this.#isClosed) return new BusError('BUS_DOWN', false, 'the bus was closed by this process');
    return new BusError(
      'BUS_DOWN',
      true,
      `Kafka at ${this.brokers.join(',')} cannot be used${this.#status.detail ? `: ${this.#status.detail}` : ' yet'}`,
    );
  }

  /** Resolves once brokers answer; rejects with `BUS_DOWN` after `timeoutMs`. */
  async untilUp(timeoutMs = this.settings.requestTimeoutMs): Promise<void> {
    const dueMs = performance.now() + timeoutMs;
    while (!this.isUp()) {
      const leftMs = dueMs - performance.now();
      if (this.#isClosed || leftMs <= 0) throw this.downError();
      await this.changed.wait(leftMs);
    }
  }

  /** Waits for the first probe of the brokers; rejects unless they are up. */
  async untilDecided(timeoutMs: number): Promise<void> {
    const dueMs = performance.now() + timeoutMs;
    while (this.#status.state === 'connecting' && performance.now() < dueMs)
      await this.changed.wait(dueMs - performance.now());
    if (!this.isUp()) throw this.downError();
  }

  /** Creates a dedicated client, which the caller must retire. */
  client(retry: Retry): Promise<FencedClient> {
    const { roster } = this.#probes;
    return this.#client(null, retry, (address) => roster.lost.has(address));
  }

  /** Runs `work` on an administrative client, no longer than a request may take. Rejects with a `BusError`. */
  async withAdmin<T>(doing: string, work: (admin: Admin) => Promise<T>, purpose: AdminPurpose = 'general'): Promise<T> {
    await this.untilUp();
    const opened = this.#admins.get(purpose) ?? this.#openAdmin();
    this.#admins.set(purpose, opened);
    try {
      return await withinMsOrThrow(
        opened.then(async ({ admin }) => {
          await admin.connect();
          return work(admin);
        }),
        this.settings.requestTimeoutMs,
        () => new BusError('BUS_TIMEOUT', true, `${doing}: no answer within ${this.settings.requestTimeoutMs} ms`),
      );
    } catch (error) {
      this.suspect();
      if (purpose === 'offsets') this.#dropAdmin(purpose);
      throw busErrorOf(error, doing);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#probes.close();
    this.#drop();
    this.#set('down', 'the bus was closed by this process');
    this.#suspicion.ring();
  }

  /** Never rejects. */
  async #watch(): Promise<void> {
    for (let failures = 0, back = RETURN; !this.#isClosed;) {
      try {
        await this.#probes.round(this.#isTroubled());
        if (this.#isClosed) return;
        failures = 0;
        this.#set('up', '');
      } catch (error) {
        if (this.#isClosed) return;
        failures++;
        const fault = busErrorOf(error, 'asking the brokers');
        // A late answer may come from a busy machine, and a proxy may end an old connection: a new one is tried at once.
        if (failures === 1 && this.isUp()) continue;
        this.#drop();
        this.#probes.roster.reset();
        this.#set('down', withRemedy(fault.message));
        back = fault.code === 'BUS_FAILED' ? RETURN_REFUSED : RETURN;
      }
      const everyMs = this.#isTroubled() ? TROUBLE.probeEveryMs : PROBE_EVERY_MS;
      await this.#suspicion.wait(failures === 0 ? everyMs : jitteredBackOffMs(back, failures - 1));
    }
  }

  #isTroubled(): boolean {
    return performance.now() < this.#troubleEndsMs;
  }

  #cut(address: string): void {
    this.settings.logger.warn({ broker: address }, 'Kafka has given up a broker: the others are used');
    for (const client of this.#clients) client.cut(address);
  }

  /** Starts at `addresses`, or with null at the brokers that answer at that time. */
  async #client(
    addresses: readonly string[] | null,
    retry: Retry,
    isLost: (address: string) => boolean,
  ): Promise<FencedClient> {
    const { clientId, requestTimeoutMs, logger } = this.settings;
    const client = fencedClient(
      await this.#library,
      {
        ...this.#logIn,
        clientId,
        brokers: () => (addresses ?? this.#probes.roster.candidates()).map(seedOf),
        connectionTimeout: Math.min(3000, requestTimeoutMs),
        requestTimeout: requestTimeoutMs,
        retry: { ...retry, factor: 0.2, multiplier: 2 },
      },
      { openSocket: this.#openSocket, logger, isLost, onRetired: () => this.#clients.delete(client) },
    );
    if (addresses === null) this.#clients.add(client);
    return client;
  }

  async #openAdmin(): Promise<AdminClient> {
    const retries = Math.max(2, this.brokers.length * 2);
    const client = await this.client({ initialRetryTime: 50, maxRetryTime: 200, retries });
    return { client, admin: client.kafka.admin() };
  }

  #drop(): void {
    for (const purpose of this.#admins.keys()) this.#dropAdmin(purpose);
  }

  #dropAdmin(purpose: AdminPurpose): void {
    const dropped = this.#admins.get(purpose);
    this.#admins.delete(purpose);
    dropped
      ?.then(({ admin, client }) => {
        admin.disconnect().catch(() => undefined);
        client.retire();
      })
      .catch(() => undefined);
  }

  #set(state: BusStatus['state'], detail: string): void {
    const before = this.#status.state;
    this.#status = statusAfter(this.#status, state, detail);
    this.changed.ring();
    if (before !== state && !this.#isClosed) this.onChange(state);
  }
}
