/** Reads the rows that `@muster/history` needs for a period. */
import type { Period } from '@muster/contracts';
import type { StoredHistory } from '@muster/history';
import { AppError } from '@muster/service-host';
import type { EntityManager } from 'typeorm';
import { BY_INDEX } from '../blocks/planner.js';
import type { Database } from '../database/database.js';
import { HistoryRetentionEntity } from '../database/entities/history-retention.entity.js';
import { HistoryTermEntity } from '../database/entities/history-term.entity.js';
import { MemberChangeEntity } from '../database/entities/member-change.entity.js';
import { QueryQueue } from '../database/query-queue.js';
import { queryRows } from '../database/query-rows.js';
import { type ChangeRow, changesFromRows } from './change-rows.js';
import { changesOf } from './history-sql.js';

export interface Subject {
  readonly kind: 'service' | 'member';
  readonly name: string;
}

/** Bounds the memory of a query, and the time for which its arithmetic blocks the event loop. */
const CHANGES_MAX = 100_000;

export class HistoryReader {
  /** One at a time, because the largest result takes a good part of the heap. */
  private readonly queue: QueryQueue;

  constructor(
    private readonly database: Database,
    private readonly changesMax = CHANGES_MAX,
  ) {
    this.queue = new QueryQueue(1, database.statementTimeoutMs);
  }

  /** Without a subject, reads all members. */
  read(period: Period, nowUnixMs: number, subject?: Subject, callerGone?: AbortSignal): Promise<StoredHistory> {
    return this.queue.run(() => this.readNow(period, nowUnixMs, subject), callerGone);
  }

  private readRows(manager: EntityManager, period: Period, subject?: Subject): Promise<readonly ChangeRow[]> {
    const parameters = [
      new Date(period.fromUnixMs),
      new Date(period.toUnixMs),
      ...(subject === undefined ? [] : [subject.name]),
    ];
    return queryRows<ChangeRow>(
      manager,
      `${changesOf(subject?.kind ?? 'all')} LIMIT ${this.changesMax + 1}`,
      parameters,
    );
  }

  /** Whether a marked member took requests depends on its peers. If they have too many changes, it counts as not taking any. */
  private async readRowsWithPeers(
    manager: EntityManager,
    period: Period,
    subject?: Subject,
  ): Promise<readonly ChangeRow[]> {
    const own = await this.readRows(manager, period, subject);
    const marked = subject?.kind === 'member' ? own.findLast(({ marks }) => marks.length > 0) : undefined;
    if (marked === undefined) return own;
    const ofService = await this.readRows(manager, period, { kind: 'service', name: marked.service });
    const all = [...own, ...ofService.filter(({ nodeId }) => nodeId !== marked.nodeId)];
    return Math.max(all.length, ofService.length) > this.changesMax ? own : all;
  }

  private async readNow(period: Period, nowUnixMs: number, subject?: Subject): Promise<StoredHistory> {
    const { terms, changes, retention } = await this.database.use(
      async (manager) => {
        await manager.query(BY_INDEX);
        return {
          terms: await manager.getRepository(HistoryTermEntity).find(),
          changes: await this.readRowsWithPeers(manager, period, subject),
          retention: await manager.getRepository(HistoryRetentionEntity).findOneBy({ isOnlyRow: true }),
        };
      },
      { transaction: 'snapshot' },
    );
    if (changes.length > this.changesMax)
      throw new AppError(
        'QUERY_INVALID',
        `that period has more than ${this.changesMax} changes: ask for a shorter one, or for one service or member`,
        { statusCode: 400 },
      );
    if (changes.length === 0 && subject !== undefined) await this.refuseUnknown(subject);
    return {
      changes: changesFromRows(changes),
      terms: terms.map(({ source, firstSeen, lastSeen }) => ({ source, fromUnixMs: +firstSeen, toUnixMs: +lastSeen })),
      keptFromUnixMs: retention?.keptFrom.getTime() ?? 0,
      nowUnixMs,
    };
  }

  private async refuseUnknown({ kind, name }: Subject): Promise<void> {
    const where = kind === 'member' ? { nodeId: name } : { service: name };
    if (!(await this.database.use((manager) => manager.getRepository(MemberChangeEntity).existsBy(where))))
      throw new AppError('HISTORY_UNKNOWN', `no history is stored for a ${kind} named '${name}'`, { statusCode: 404 });
  }
}
