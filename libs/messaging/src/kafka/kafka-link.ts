/**
 * Tracks whether the brokers are reachable: one small request every few seconds, more often while they are down.
 *
 * Owns the admin client, and creates separate clients for producers and consumers.
 */
import { type BackOff, jitteredBackOffMs, withinMsOrThrow } from '@muster/base';
import { BusError, type BusStatus } from '@muster/contracts';
import type { Admin, KafkaConfig } from 'kafkajs';
import type { BusSettings } from '../shared/options.js';
import { Refusals } from '../shared/refusals.js';
import { Signal } from '../shared/signal.js';
import { type FencedClient, fencedClient, type KafkaLibrary } from './fenced-client.js';
import { restIdleQueues } from './idle-queues.js';
import { busErrorOf, withRemedy } from './kafka-errors.js';
import { teachCodecs } from './records/codecs.js';
import { quickenKafkajs } from './records/quicken-kafkajs.js';
import { logInOf } from './security/log-in.js';
import { type OpenSocket, seedOf, socketOpener } from './security/sockets.js';
import type { BrokerFacts } from './topics/wanted-topic.js';

const PROBE_EVERY_MS = 3000;
const PROBE_TIMEOUT_MS_MAX = 3000;
const RETURN: BackOff = { pauseMsMin: 200, pauseMsMax: 2000 };
/** A log-in that was refused is repeated slowly: accounts are locked after a few of them. */
const RETURN_REFUSED: BackOff = { pauseMsMin: 1000, pauseMsMax: 15_000 };

interface AdminClient {
  readonly client: FencedClient;
  readonly admin: Admin;
}

export class KafkaLink {
  readonly changed = new Signal();
  readonly refusals = new Refusals();
  #status: BusStatus = { state: 'connecting', detail: '', sinceUnixMs: Date.now() };
  readonly #suspicion = new Signal();
  readonly #library: Promise<KafkaLibrary>;
  readonly #openSocket: OpenSocket;
  readonly #logIn: Pick<KafkaConfig, 'sasl'>;
  #admin: AdminClient | null = null;
  #brokerCount = 1;
  #isClosed = false;

  constructor(
    readonly brokers: readonly string[],
    readonly settings: BusSettings,
    private readonly onChange: (state: BusStatus['state']) => void,
  ) {
    const { tls, sasl } = settings.kafka;
    this.#openSocket = socketOpener(tls, settings.logger);
    this.#logIn = sasl === undefined ? {} : { sasl: logInOf(sasl) };
    quickenKafkajs();
    this.#library = Promise.all([import('kafkajs'), restIdleQueues()]).then(([module]) => {
      const library = module.default as unknown as KafkaLibrary;
      teachCodecs(library.CompressionCodecs);
      return library;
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
      count: this.#brokerCount,
      copies: this.settings.kafka.replicationFactor,
    };
  }

  isUp(): boolean {
    return this.#status.state === 'up';
  }

  /** Probes the brokers now, because a caller saw a failure. */
  suspect(): void {
    this.#suspicion.ring();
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
  async client(retry: {
    readonly initialRetryTime: number;
    readonly maxRetryTime: number;
    readonly retries: number;
  }): Promise<FencedClient> {
    const { clientId, requestTimeoutMs, logger } = this.settings;
    return fencedClient(
      await this.#library,
      {
        ...this.#logIn,
        clientId,
        brokers: this.brokers.map(seedOf),
        connectionTimeout: Math.min(3000, requestTimeoutMs),
        requestTimeout: requestTimeoutMs,
        retry: { ...retry, factor: 0.2, multiplier: 2 },
      },
      { openSocket: this.#openSocket, logger },
    );
  }

  /** Runs `work` on the administrative client, no longer than a request may take. Rejects with a `BusError`. */
  async withAdmin<T>(doing: string, work: (admin: Admin) => Promise<T>): Promise<T> {
    await this.untilUp();
    const current = this.#admin;
    if (current === null) throw this.downError();
    try {
      return await withinMsOrThrow(
        work(current.admin),
        this.settings.requestTimeoutMs,
        () => new BusError('BUS_TIMEOUT', true, `${doing}: no answer within ${this.settings.requestTimeoutMs} ms`),
      );
    } catch (error) {
      this.suspect();
      throw busErrorOf(error, doing);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#drop();
    this.#set('down', 'the bus was closed by this process');
    this.#suspicion.ring();
  }

  /** Never rejects. */
  async #watch(): Promise<void> {
    for (let failures = 0, back = RETURN; !this.#isClosed;) {
      try {
        await this.#probe();
        if (this.#isClosed) return;
        failures = 0;
        this.#set('up', '');
      } catch (error) {
        if (this.#isClosed) return;
        this.#drop();
        failures++;
        const fault = busErrorOf(error, 'asking the brokers');
        // One late answer may come from a busy machine: a new connection gets a second chance at once.
        if (failures === 1 && this.isUp() && fault.code === 'BUS_TIMEOUT') continue;
        this.#set('down', withRemedy(fault.message));
        back = fault.code === 'BUS_FAILED' ? RETURN_REFUSED : RETURN;
      }
      await this.#suspicion.wait(failures === 0 ? PROBE_EVERY_MS : jitteredBackOffMs(back, failures - 1));
    }
  }

  async #probe(): Promise<void> {
    const timeoutMs = Math.min(PROBE_TIMEOUT_MS_MAX, this.settings.requestTimeoutMs);
    const late = (): Error => new BusError('BUS_TIMEOUT', true, `no answer within ${timeoutMs} ms`);
    if (this.#admin === null) {
      const client = await this.client({
        initialRetryTime: 50,
        maxRetryTime: 200,
        retries: Math.max(2, this.brokers.length * 2),
      });
      const opened = { client, admin: client.kafka.admin() };
      try {
        await withinMsOrThrow(opened.admin.connect(), timeoutMs, late);
      } catch (error) {
        client.retire();
        throw error;
      }
      this.#admin = opened;
      if (this.#isClosed) this.#drop();
    }
    const admin = this.#admin?.admin;
    if (admin === undefined) return;
    const { brokers } = await withinMsOrThrow(admin.describeCluster(), timeoutMs, late);
    this.#brokerCount = brokers.length;
  }

  #drop(): void {
    const dropped = this.#admin;
    this.#admin = null;
    if (dropped === null) return;
    dropped.admin.disconnect().catch(() => undefined);
    dropped.client.retire();
  }

  #set(state: BusStatus['state'], detail: string): void {
    const before = this.#status.state;
    if (before !== state) this.#status = { state, detail, sinceUnixMs: Date.now() };
    else if (this.#status.detail !== detail) this.#status = { ...this.#status, detail };
    this.changed.ring();
    if (before !== state && !this.#isClosed) this.onChange(state);
  }
}
