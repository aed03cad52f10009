/** Keeps a consumer out of its group, and from answering queries, while the group stores into another database. */
import type { Logger, MessageBus, SubscribeOptions, Subscription } from '@muster/contracts';
import { Gate, GatedSubscription, type Verdict } from '@muster/messaging';
import type { OnApplicationBootstrap, OnModuleDestroy } from '@nestjs/common';
import { type Database, SHORT_MS_MAX } from '../database/database.js';
import { queryRows } from '../database/query-rows.js';
import { formatLabel, judgeDatabase, mayBecomeFinal, type Seat } from './group-database.js';

/** A replica has the same id. A database that was loaded from a dump has another, because its table is a new object. */
const READ_ID = `
  SELECT id || '/' || tableoid::text AS id, EXISTS (SELECT FROM bus_position WHERE consumer_group = $1) AS has_stored
  FROM consumer_database`;
const UNDECIDED: Verdict = { state: 'undecided', reason: 'comparing its database with that of its group' };
/**
 * A conflict that outlasts the session of a killed consumer lasts until a restart. Otherwise the wrong database would
 * take over the group whenever the right consumers restart.
 */
const FINAL_AFTER_MS = 30_000;

export interface DatabaseGateParts {
  readonly database: Pick<Database, 'use'>;
  readonly bus: Pick<MessageBus, 'groupLabels'>;
  readonly group: string;
  readonly nodeId: string;
  /** Whether `database.url` is set. */
  readonly isConfigured: boolean;
  readonly logger: Logger;
  readonly nowMs?: () => number;
}

export class DatabaseGate implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly gate: Gate;
  private seat: Seat | null = null;
  private refusedSinceMs = 0;
  private isFinal = false;

  constructor(private readonly parts: DatabaseGateParts) {
    this.gate = new Gate(UNDECIDED.reason, parts.logger);
  }

  onApplicationBootstrap(): void {
    this.gate.start((current) => this.judge(current));
  }

  onModuleDestroy(): void {
    this.gate.stop();
  }

  get verdict(): Verdict {
    return this.gate.verdict;
  }

  /** Why the database must not be used; null if it may be, or if that is not known yet. */
  get conflict(): string | null {
    return this.verdict.state === 'refused' ? this.verdict.reason : null;
  }

  subscribe(subscribe: MessageBus['subscribe'], options: SubscribeOptions): Subscription {
    const withLabel = (): Promise<Subscription> =>
      subscribe(this.seat === null ? options : { ...options, label: formatLabel(this.seat) });
    return new GatedSubscription(this.gate, withLabel, options);
  }

  /** Null keeps the current verdict. */
  async judge(current: Verdict): Promise<Verdict | null> {
    const { database, bus, group, nodeId, isConfigured, nowMs = () => performance.now() } = this.parts;
    const [row] = await database.use(
      (manager) => queryRows<{ id: string; has_stored: boolean }>(manager, READ_ID, [group]),
      {
        withinMs: SHORT_MS_MAX,
      },
    );
    const databaseId = row?.id ?? '';
    if (this.seat !== null && this.seat.databaseId !== databaseId) {
      // The address now leads to another database, so the consumer leaves the group and applies again.
      this.seat = null;
      this.isFinal = false;
      return UNDECIDED;
    }
    if (this.isFinal) return null;
    const labels = (await bus.groupLabels?.(group)) ?? null;
    if (labels === null) return null;
    const isMember = current.state === 'open';
    const standing = !isConfigured ? 'fallback' : row?.has_stored === true ? 'proven' : 'configured';
    if (this.seat === null || !isMember) this.seat = { databaseId, sinceUnixMs: Date.now(), nodeId, standing };
    const verdict = judgeDatabase(this.seat, isMember, labels);
    if (current.state !== 'refused' || !mayBecomeFinal(this.seat, labels)) this.refusedSinceMs = nowMs();
    this.isFinal = verdict.state === 'refused' && nowMs() - this.refusedSinceMs > FINAL_AFTER_MS;
    return verdict;
  }
}
