/**
 * Records in the database which parts it holds. Queries rely on this record, not on settings, so a database that was
 * replaced by an empty one claims nothing. The table exists only in databases that have a name.
 */
import { LOGS_TOPIC } from '@muster/contracts';
import { ALL_PARTS, type Holding, partOf, partsOf } from '@muster/log-query';
import type { Database } from '../database/database.js';
import { LogHoldingEntity } from '../database/entities/log-holding.entity.js';
import { queryRows } from '../database/query-rows.js';
import type { PositionStore } from './position-store.js';
import type { SinkTable } from './sink-table.js';

export interface StoredHolding extends Holding {
  /** Tells apart two databases that were given the same name. */
  readonly id: string;
  /** Changes whenever parts begin to fill. A copy that began under another revision completes nothing. */
  readonly revision: string;
}
type Row = Omit<StoredHolding, 'databases'>;

const FIND = `SELECT 1 WHERE to_regclass(quote_ident(current_schema()) || '.log_holding') IS NOT NULL`;
const CREATE = `CREATE TABLE IF NOT EXISTS log_holding (
  is_only_row boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
  name text NOT NULL,
  id uuid NOT NULL DEFAULT gen_random_uuid(),
  revision uuid NOT NULL DEFAULT gen_random_uuid(),
  complete int[] NOT NULL,
  filling int[] NOT NULL DEFAULT '{}'
)`;
/** A database that stored records before it got a name was the only one, so it has all parts. */
const NAME = `INSERT INTO log_holding (name, complete)
  SELECT $1, CASE WHEN count(next_offset) > 0 THEN $4::int[] ELSE '{}' END FROM bus_position WHERE consumer_group = $2 AND topic = $3
  ON CONFLICT DO NOTHING`;
const plus = (a: string, b: string): string => `ARRAY(SELECT unnest(${a}) UNION SELECT unnest(${b}) ORDER BY 1)`;
const minus = (a: string, b: string): string => `ARRAY(SELECT unnest(${a}) EXCEPT SELECT unnest(${b}) ORDER BY 1)`;
const GIVEN = '$1::int[]';

/** Also fences all writers, because they would go on skipping the gained parts. */
const GAIN = `WITH gained AS (
    UPDATE log_holding SET filling = ${minus(`filling || ${GIVEN}`, 'complete')}, revision = gen_random_uuid()
    WHERE NOT (complete || filling) @> ${GIVEN} RETURNING 1
  ) UPDATE bus_position SET epoch = epoch + 1 WHERE consumer_group = $2 AND topic = $3 AND EXISTS (SELECT FROM gained)`;
const COMPLETE = `UPDATE log_holding SET complete = ${plus('complete', GIVEN)}, filling = ${minus('filling', GIVEN)}
  WHERE revision = $2 AND filling @> ${GIVEN}`;
const RELEASE = `UPDATE log_holding SET complete = ${minus('complete', GIVEN)}, filling = ${minus('filling', GIVEN)}`;
const REFILL = `UPDATE log_holding SET filling = ${plus('filling', 'complete')}, complete = '{}', revision = gen_random_uuid()`;

export class Holdings {
  /** Why this consumer must not use its database; null if it may. */
  conflict: string | null = null;
  /** Parts that the writer stores. Storing too much is harmless, so these are all until the database has answered. */
  private stored: ReadonlySet<number> = new Set(ALL_PARTS);
  private readings = 0;
  private readonly wanted: readonly number[];

  /** `databases` is sorted. */
  constructor(
    private readonly database: Database,
    private readonly positions: PositionStore,
    readonly name: string,
    readonly databases: readonly string[],
  ) {
    this.wanted = partsOf(name, databases);
  }

  /** Wraps the table of log records, so that it skips the parts of other databases. */
  filtered(table: SinkTable): SinkTable {
    return {
      ...table,
      decode: (record) => {
        const decoded = table.decode(record);
        return decoded.kind !== 'row' || this.stored.has(partOf(String(decoded.row['id'])))
          ? decoded
          : { kind: 'skipped' };
      },
    };
  }

  /** What the database holds now. First names it and adds the parts that the settings give it, where necessary. */
  async read(): Promise<StoredHolding> {
    const reading = ++this.readings;
    const row = await this.row();
    const topic = [this.positions.group, this.positions.topicOf({ topic: LOGS_TOPIC.name })];
    if (row === undefined) {
      await this.run(CREATE);
      await this.run(NAME, this.name, ...topic, ALL_PARTS);
      return this.read();
    }
    this.conflict =
      row.database === this.name
        ? null
        : `database.url leads to the database "${row.database}", but database.name is "${this.name}": correct one of them`;
    if (this.conflict !== null) throw new Error(this.conflict);
    const held = [...row.complete, ...row.filling];
    if (this.wanted.some((part) => !held.includes(part))) {
      await this.run(GAIN, this.wanted, ...topic);
      return this.read();
    }
    // Readings may finish out of order, so only the newest one may remove parts.
    this.stored = new Set(reading === this.readings ? held : [...held, ...this.stored]);
    return { ...row, databases: this.databases };
  }

  complete(parts: readonly number[], revision: string): Promise<void> {
    return this.run(COMPLETE, parts, revision);
  }

  release(parts: readonly number[]): Promise<void> {
    return this.run(RELEASE, parts);
  }

  /** Marks all parts as incomplete. */
  refill(): Promise<void> {
    return this.run(REFILL);
  }

  /** Looks for the table first, because `Database` takes a missing table for a lost database. */
  private row(): Promise<Row | undefined> {
    return this.database.use(async (manager) => {
      const tables = await queryRows(manager, FIND, []);
      const [row] = tables.length === 0 ? [] : await manager.getRepository(LogHoldingEntity).find();
      return (
        row && { database: row.name, id: row.id, revision: row.revision, complete: row.complete, filling: row.filling }
      );
    });
  }

  private async run(sql: string, ...parameters: unknown[]): Promise<void> {
    await this.database.use((manager) => manager.query(sql, parameters));
  }
}
