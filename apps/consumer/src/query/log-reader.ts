/**
 * Reads stored records and events, newest first, page by page: a page begins where the last one ended, however many
 * rows came since.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ClusterEvent, LogLevel, LogRecord } from '@muster/contracts';
import { Injectable } from '@nestjs/common';
import type { SelectQueryBuilder } from 'typeorm';
import { BY_INDEX } from '../blocks/planner.js';
import { Database, SHORT_MS_MAX } from '../database/database.js';
import { ClusterEventEntity } from '../database/entities/cluster-event.entity.js';
import type { Work } from '../database/open-database.js';
import { requireCaller } from '../database/query-queue.js';
import { queryRows } from '../database/query-rows.js';
import { queryTimeout } from './answers.js';
import { encodeCursor } from './cursor.js';
import type { EventFilter, LogFilter, Page } from './filters.js';
import { countMatches, type LogRow, newestMatches, type Store, storedServices } from './log-search.js';
import { bytesOfJson, isOversize, withinPageBytes } from './page-bytes.js';
import { type InSnapshot, inTurns, type Run } from './turns.js';

export interface LogItem {
  readonly id: string;
  /** ISO 8601. */
  readonly time: string;
  readonly level: LogLevel;
  readonly service: string;
  readonly source: string;
  readonly producerId: string;
  readonly message: string;
  readonly attributes: LogRecord['attributes'];
}

export interface ListOf<T> {
  readonly items: readonly T[];
  /** For the next page; null on the last one. */
  readonly nextCursor: string | null;
}

interface EventRow {
  readonly id: string;
  readonly time: Date;
  readonly bytes: number;
  readonly event: ClusterEvent;
}

@Injectable()
export class LogReader {
  constructor(private readonly database: Database) {}

  async logs({ limit, ...search }: LogFilter & Page, callerGone?: AbortSignal): Promise<ListOf<LogItem>> {
    const searching = this.search((run, store) => newestMatches(run, search, limit + 1, store), callerGone);
    this.database.precedence.grant(searching);
    return pageOf(await searching, limit, itemOf);
  }

  count(filter: LogFilter, callerGone?: AbortSignal): Promise<number> {
    return this.search((run, store) => countMatches(run, filter, store), callerGone);
  }

  services(callerGone?: AbortSignal): Promise<string[]> {
    return this.search((run, { layout }) => storedServices(run, layout), callerGone);
  }

  async events(
    { limit, cursor, ...filter }: EventFilter & Page,
    callerGone?: AbortSignal,
  ): Promise<ListOf<ClusterEvent>> {
    const read: Work<EventRow[]> = (manager) => {
      const query = requestedEvents(manager.getRepository(ClusterEventEntity).createQueryBuilder('event'), filter);
      if (cursor !== undefined)
        query.andWhere('(event.time, event.eventId) < (:cursorTime, :cursorId)', {
          cursorTime: new Date(cursor.timeUnixMs),
          cursorId: cursor.id,
        });
      const [newest, parameters] = query
        .select(['event.eventId AS id', 'event.time AS time', 'event.event AS event'])
        .orderBy('event.time', 'DESC')
        .addOrderBy('event.eventId', 'DESC')
        .limit(limit + 1)
        .getQueryAndParameters();
      return queryRows<EventRow>(manager, withinPageBytes(newest, bytesOfJson('event')), parameters);
    };
    const rows = await this.database.asQuery(() => this.database.use(read), callerGone);
    return pageOf(rows, limit, ({ event }) => event);
  }

  /** The statement timeout applies to a search as a whole. This also holds in the embedded database, which has none. */
  private search<T>(work: (run: Run, store: Store) => Promise<T>, callerGone: AbortSignal | undefined): Promise<T> {
    return this.database.asQuery(() => {
      const endMs = performance.now() + this.database.statementTimeoutMs;
      const inSnapshot: InSnapshot = (part) => this.inSnapshot(part, endMs, callerGone);
      const takesTurns = this.database.state().kind === 'pglite';
      const whole = (run: Run): Promise<T> => work(run, { layout: this.database.layout, takesTurns });
      return takesTurns ? inTurns(inSnapshot, whole) : inSnapshot(whole);
    }, callerGone);
  }

  private inSnapshot<T>(
    work: (run: Run) => Promise<T>,
    endMs: number,
    callerGone: AbortSignal | undefined,
  ): Promise<T> {
    const { statementTimeoutMs } = this.database;
    return this.database.use(
      async (manager) => {
        await manager.query(BY_INDEX);
        return work(async ([sql, parameters]) => {
          // The embedded database answers without a turn of the event loop.
          await nextTurn();
          requireCaller(callerGone);
          if (performance.now() > endMs) throw queryTimeout();
          return manager.query(sql, parameters);
        });
      },
      { transaction: 'snapshot', withinMs: 2 * statementTimeoutMs + SHORT_MS_MAX },
    );
  }
}

/** `rows` has one more than `limit` if another page follows, unless it ended because of its size. */
function pageOf<Row extends Omit<EventRow, 'event'>, Item>(
  rows: readonly Row[],
  limit: number,
  toItem: (row: Row) => Item,
): ListOf<Item> {
  const page = rows.slice(0, limit);
  const last = rows.length > limit || isOversize(rows) ? page.at(-1) : undefined;
  return {
    items: page.map((row) => toItem(row)),
    nextCursor: last === undefined ? null : encodeCursor({ timeUnixMs: last.time.getTime(), id: last.id }),
  };
}

function requestedEvents(
  query: SelectQueryBuilder<ClusterEventEntity>,
  { from, to, nodeId, service, zone, status, source, before }: EventFilter,
): SelectQueryBuilder<ClusterEventEntity> {
  if (from !== undefined) query.andWhere('event.time >= :from', { from });
  if (to !== undefined) query.andWhere('event.time < :to', { to });
  if (nodeId !== undefined) query.andWhere('event.nodeId IN (:...nodeId)', { nodeId });
  if (status !== undefined) query.andWhere('event.toStatus IN (:...status)', { status });
  if (before !== undefined) query.andWhere('event.logIndex < :before', { before });
  if (source !== undefined) query.andWhere(`event.event ->> 'source' = :source`, { source });
  if (service !== undefined) query.andWhere(`event.event #>> '{data,member,service}' IN (:...service)`, { service });
  // Matches the zone of the member or of the brake.
  if (zone !== undefined)
    query.andWhere(
      `COALESCE(event.event #>> '{data,member,zone}', event.event #>> '{data,brake,zone}') IN (:...zone)`,
      { zone },
    );
  return query;
}

const itemOf = ({ id, time, level, service, source, producer_id, message, attributes }: LogRow): LogItem => ({
  id,
  time: time.toISOString(),
  level,
  service,
  source,
  producerId: producer_id,
  message,
  attributes,
});
