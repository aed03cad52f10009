/** Reads the rows that `@muster/history` needs for a period. */
import type { Period } from '@muster/contracts';
import type { SeenTerm, StoredChange, StoredHistory } from '@muster/history';
import { AppError } from '@muster/observability';
import type { Database } from '../database/database.js';
import { queryRows } from '../sink/position-store.js';
import { changesSince, unixMsOf } from './history-sql.js';

export interface Subject {
  readonly kind: 'service' | 'member';
  readonly name: string;
}

/** Bounds the memory of a query, and the time for which its arithmetic blocks the event loop. */
const CHANGES_MAX = 100_000;

const FILTERS = {
  member: 'node_id = $3',
  // Also reads a member's changes in other services, which end its time in this one.
  service: 'node_id IN (SELECT node_id FROM member_change WHERE service = $3)',
};

/** $1 from, $2 to. A member's first change after the period shows whether changes are missing before it. */
const changesOf = (filter: string): string => `
  SELECT ${unixMsOf('time')} AS "atUnixMs", node_id AS "nodeId", service, zone, from_status AS "from", to_status AS "to",
    marks, reason, source, incarnation::float8, log_index::float8 AS index, log_ordinal AS ordinal,
    is_snapshot AS "isSnapshot"
  FROM (${changesSince(filter)}) AS changes
  WHERE NOT is_obsolete AND (time < $2 OR COALESCE(previous_time < $2, from_status IS NOT NULL OR is_snapshot))`;

const TERMS = `SELECT source, ${unixMsOf('first_seen')} AS "fromUnixMs", ${unixMsOf('last_seen')} AS "toUnixMs" FROM history_term`;
const KEPT_FROM = `SELECT ${unixMsOf('kept_from')} AS "unixMs" FROM history_retention`;

export class HistoryReader {
  constructor(
    private readonly database: Database,
    private readonly changesMax = CHANGES_MAX,
  ) {}

  /** Without a subject, reads all members. */
  async read(period: Period, nowUnixMs: number, subject?: Subject): Promise<StoredHistory> {
    // In this order, a write or an expiry between the statements can only make more time unknown.
    const terms = await this.rows<SeenTerm>(TERMS);
    const changes = await this.rows<StoredChange>(
      `${changesOf(subject === undefined ? 'true' : FILTERS[subject.kind])} LIMIT ${this.changesMax + 1}`,
      [new Date(period.fromUnixMs), new Date(period.toUnixMs), ...(subject === undefined ? [] : [subject.name])],
    );
    const [keptFrom] = await this.rows<{ unixMs: number }>(KEPT_FROM);
    if (changes.length > this.changesMax)
      throw new AppError(
        'QUERY_INVALID',
        `that period has more than ${this.changesMax} changes: ask for a shorter one, or for one service or member`,
        { statusCode: 400 },
      );
    if (changes.length === 0 && subject !== undefined) await this.refuseUnknown(subject);
    return { changes, terms, keptFromUnixMs: keptFrom?.unixMs ?? 0, nowUnixMs };
  }

  private async refuseUnknown({ kind, name }: Subject): Promise<void> {
    const column = kind === 'member' ? 'node_id' : 'service';
    const found = await this.rows(`SELECT 1 FROM member_change WHERE ${column} = $1 LIMIT 1`, [name]);
    if (found.length === 0)
      throw new AppError('HISTORY_UNKNOWN', `no history is stored for a ${kind} named '${name}'`, { statusCode: 404 });
  }

  private rows<Row>(sql: string, parameters: unknown[] = []): Promise<Row[]> {
    return this.database.use((manager) => queryRows<Row>(manager, sql, parameters));
  }
}
