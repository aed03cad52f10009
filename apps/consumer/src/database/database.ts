/**
 * The consumer's access to its database. An outage is reported with a reason and never stops the process.
 *
 * The database is opened in the background, with unlimited retries. The whole pool is replaced when a connection is
 * lost or the server is read-only, because after a failover only new sessions work. A periodic probe detects outages
 * while nothing is being written. Only a successful write ends an outage.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { type BackOff, backOffMs, withinMs } from '@muster/base';
import type { Logger } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { faultOf, isDamage, reasonOf } from './error-facts.js';
import { FailedWrites } from './failed-writes.js';
import { BLOCKS, type Layout } from './layout/layout.js';
import { type DatabaseKind, databaseKind, type DatabaseSettings, openDatabase } from './open.js';
import { isOfDatabase, MAY_WRITE, type OpenDatabase, type Transaction, type Work } from './open-database.js';
import { Precedence } from './precedence.js';
import { QueryQueue } from './query-queue.js';

export interface DatabaseState {
  readonly kind: DatabaseKind;
  readonly state: 'opening' | 'up' | 'down';
  /** Why it is down; empty otherwise. */
  readonly detail: string;
  readonly sinceUnixMs: number;
}

/** The latest failure of an outage. */
export interface Outage {
  readonly error: unknown;
  /** How long the attempt had waited for the server when it failed. */
  readonly waitedMs: number;
}

export interface UseOptions {
  /** Timeout after which the connection is dropped. The default allows for a slow user query. Milliseconds. */
  readonly withinMs?: number;
  /** Name of the writer. After its write fails, the database counts as down until it calls `stored`. */
  readonly writer?: string;
  readonly transaction?: Transaction;
}

const OPEN_RETRY: BackOff = { pauseMsMin: 200, pauseMsMax: 2000 };
/** A database that is lost within this time of opening counts as a failed attempt. Milliseconds. */
const PROVED_AFTER_MS = 10_000;
const POLL_EVERY_MS = 2000;
/** How long a short statement may take before its connection counts as dead. Milliseconds. */
export const SHORT_MS_MAX = 5000;
/** Margin by which the client's timeout exceeds the server's statement timeout. Milliseconds. */
const SERVER_FIRST_MS = 5000;
/** How long a stop waits for a database that is just being opened, and for one that is open. Milliseconds. */
const STOP_OPENING_MS_MAX = 500;
const STOP_OPEN_MS_MAX = 5000;

const POLLER = 'look';
/** A test write, used when no failed writer is retrying any more. */
const WRITE = `INSERT INTO bus_position (consumer_group, topic, topic_partition, epoch) VALUES ('', '', 0, 0)
  ON CONFLICT (consumer_group, topic, topic_partition) DO UPDATE SET updated_at = now()`;
const DAMAGED =
  'the files of the embedded database are damaged, as after a power cut: they are kept aside, and a new database is filled from the bus';

export class Database {
  private opened: OpenDatabase | null = null;
  private openedAtMs = 0;
  /** Consecutive failed attempts to open the database. */
  private failures = 0;
  /** Resolves when the previous pool has closed. */
  private closing: Promise<void> = Promise.resolve();
  private current: DatabaseState;
  private readonly failedWrites = new FailedWrites();
  /** What was found wrong with the files of the embedded database. */
  private damage: string | null = null;
  /** Resolves when the first attempt to open the database has ended, in whichever way. */
  private readonly firstTry = Promise.withResolvers<void>();
  private readonly stopping = new AbortController();
  private readonly givenUp = new AbortController();
  private wake: () => void = () => undefined;
  private running: Promise<void> | null = null;
  private closed: Promise<void> | null = null;

  /** For the queries of clients. They get half of the connections. */
  private readonly queries: QueryQueue;
  readonly precedence = new Precedence();
  /** As found at the last opening. `LogUpkeep` notices when another consumer has changed it. */
  layout: Layout = BLOCKS;
  /** Undefined unless it is down. */
  outage: Outage | undefined;
  /** The probe. It runs after each opening, and every two seconds while the database is open. */
  poll: Work<unknown> = (manager) => manager.query(MAY_WRITE);
  /** Called after each opening, so that waiting batches can resume. */
  onOpened: () => void = () => undefined;

  constructor(
    private readonly settings: DatabaseSettings,
    private readonly logger: Logger,
  ) {
    this.queries = new QueryQueue(Math.ceil(settings.poolMax / 2), settings.statementTimeoutMs);
    this.current = { kind: databaseKind(settings.url), state: 'opening', detail: '', sinceUnixMs: Date.now() };
  }

  /** Starts opening and probing in the background. */
  start(): void {
    this.running ??= this.run();
  }

  /** Resolves in bounded time. An opening in progress is aborted; if it still succeeds, the database is closed. */
  async stop(): Promise<void> {
    this.stopping.abort();
    this.closed ??= this.close();
    await withinMs(this.closed, this.opened === null ? STOP_OPENING_MS_MAX : STOP_OPEN_MS_MAX);
  }

  /** Rejects all pending calls, so that a hung database cannot block shutdown. */
  giveUp(): void {
    this.givenUp.abort();
  }

  get statementTimeoutMs(): number {
    return this.settings.statementTimeoutMs;
  }

  state(): DatabaseState {
    return this.current;
  }

  /**
   * Runs the query of a client in its turn. It waits a while for the first opening, because gateways send queries as
   * soon as a restarted consumer has joined.
   */
  asQuery<T>(query: () => Promise<T>, callerGone?: AbortSignal): Promise<T> {
    return this.queries.run(async () => {
      if (this.current.state === 'opening') await withinMs(this.firstTry.promise, SHORT_MS_MAX);
      return query();
    }, callerGone);
  }

  /** Runs `work` on its own connection and records failures. Fails at once while the database is not open. */
  async use<T>(work: Work<T>, { withinMs, writer, transaction }: UseOptions = {}): Promise<T> {
    const { opened } = this;
    if (opened === null)
      throw new AppError(
        'DATABASE_DOWN',
        `the database is not open: ${this.current.detail || 'it is being opened'}; try again shortly`,
        { statusCode: 503 },
      );
    const startMs = performance.now();
    try {
      if (writer !== undefined && writer !== POLLER) opened.checkRoom();
      return await this.unlessGivenUp(
        opened.run(work, withinMs ?? this.settings.statementTimeoutMs + SERVER_FIRST_MS, transaction),
      );
    } catch (error) {
      if (isOfDatabase(error)) this.note(opened, { error, waitedMs: performance.now() - startMs }, writer);
      throw error;
    }
  }

  /** Records a successful write by this writer. */
  stored(writer: string): void {
    this.failures = 0;
    if (this.failedWrites.succeeded(writer)) this.settle();
  }

  /** Forgets the failures of all other writers, which have nothing left to write. */
  onlyWriters(writers: readonly string[]): void {
    this.failedWrites.only(new Set(writers));
    this.settle();
  }

  private settle(): void {
    if (this.opened !== null && this.failedWrites.reason() === null) this.become('up');
  }

  private note(opened: OpenDatabase, outage: Outage, writer: string | undefined): void {
    const { error } = outage;
    const isDamaged = this.current.kind === 'pglite' && isDamage(error);
    const fault = isDamaged ? 'lost' : faultOf(error);
    if (fault === 'data' || (fault !== 'lost' && writer === undefined)) return;
    const reason = reasonOf(error);
    if (writer !== undefined) this.failedWrites.failed(writer, reason, performance.now());
    // Closing a lost pool fails its other work, whose errors say nothing about the server.
    if (this.opened === opened || this.current.state !== 'down') this.become('down', outage);
    if (fault === 'lost') this.lose(opened, isDamaged ? reason : null);
  }

  /** Closes the whole pool, as its other connections are likely broken too. Work in progress fails. */
  private lose(opened: OpenDatabase, damage: string | null): void {
    if (this.opened !== opened) return;
    this.opened = null;
    this.damage = damage;
    this.failures = performance.now() - this.openedAtMs < PROVED_AFTER_MS ? this.failures + 1 : 0;
    this.closing = opened.close().catch((error: unknown) => {
      this.logger.debug({ error: reasonOf(error) }, 'the connection to the lost database could not be closed');
    });
    this.wake();
  }

  private async unlessGivenUp<T>(work: Promise<T>): Promise<T> {
    const { signal } = this.givenUp;
    const { promise: end, reject } = Promise.withResolvers<never>();
    const onGivenUp = (): void =>
      reject(
        new AppError('DATABASE_DOWN', 'the database did not answer before this process had to end', {
          statusCode: 503,
        }),
      );
    signal.addEventListener('abort', onGivenUp, { once: true });
    try {
      return await Promise.race([work, end]);
    } finally {
      signal.removeEventListener('abort', onGivenUp);
    }
  }

  private async close(): Promise<void> {
    await this.running;
    const { opened } = this;
    this.opened = null;
    await opened?.close();
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      if (this.opened === null) {
        if (this.failures > 0) await this.pause(backOffMs(OPEN_RETRY, this.failures - 1));
        if (!signal.aborted) await this.open();
        this.firstTry.resolve();
      } else {
        await this.pause(POLL_EVERY_MS);
        if (!signal.aborted) await this.checkHealth();
      }
    }
  }

  /** Ends early when the database is lost, or has to stop. */
  private async pause(ms: number): Promise<void> {
    const over = new AbortController();
    this.wake = () => over.abort();
    await pause(ms, undefined, { signal: AbortSignal.any([over.signal, this.stopping.signal]) }).catch(() => undefined);
  }

  /** Never rejects. */
  private async open(): Promise<void> {
    const { signal } = this.stopping;
    const startMs = performance.now();
    try {
      // An embedded database has one owner, also within this process.
      if (this.current.kind === 'pglite') await this.closing;
      this.opened = await openDatabase(this.settings, {
        signal,
        damage: this.damage,
        onDamaged: (facts) => this.logger.warn(facts, DAMAGED),
      });
      this.layout = this.opened.layout;
      this.openedAtMs = performance.now();
      this.damage = null;
      await this.checkHealth();
      if (this.opened !== null) this.onOpened();
    } catch (error) {
      this.failures++;
      if (!signal.aborted) this.become('down', { error, waitedMs: performance.now() - startMs });
    }
  }

  /** The outcome is in `state`. Never rejects. */
  private async checkHealth(): Promise<void> {
    try {
      const withinMs = SHORT_MS_MAX;
      if (this.failedWrites.areForgotten(performance.now())) {
        await this.use((manager) => manager.query(WRITE), { withinMs, writer: POLLER });
        this.failedWrites.clear();
      }
      await this.use(this.poll, { withinMs, writer: POLLER });
      this.failedWrites.succeeded(POLLER);
      this.settle();
    } catch {
      // `use` has recorded the failure.
    }
  }

  private become(state: 'up' | 'down', outage?: Outage): void {
    const detail = outage === undefined ? '' : reasonOf(outage.error);
    this.outage = outage;
    if (this.current.state === state && this.current.detail === detail) return;
    const isChange = this.current.state !== state;
    this.current = {
      kind: this.current.kind,
      state,
      detail,
      sinceUnixMs: isChange ? Date.now() : this.current.sinceUnixMs,
    };
    const { kind } = this.current;
    if (state === 'up')
      this.logger.info({ database: kind, pooled: this.opened?.isPooled }, 'the database is available');
    else if (isChange) this.logger.warn({ database: kind, detail }, 'the database is unavailable; trying again');
  }
}
