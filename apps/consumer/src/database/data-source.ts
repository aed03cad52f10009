/** What every database of a consumer has in common: entities, migrations, and how these are run. */
import { HistoryRetentionEntity } from './entities/history-retention.entity.js';
import { HistoryTermEntity } from './entities/history-term.entity.js';
import { LogHoldingEntity } from './entities/log-holding.entity.js';
import { MemberChangeEntity } from './entities/member-change.entity.js';
import pg from 'pg';
import { DataSource, MigrationExecutor } from 'typeorm';
import type { PostgresDataSourceOptions } from 'typeorm/driver/postgres/PostgresDataSourceOptions.js';
import { BusPositionEntity } from './entities/bus-position.entity.js';
import { ClusterEventEntity } from './entities/cluster-event.entity.js';
import { claimFormat, type Query } from './format.js';
import { type Layout, settleLayout } from './layout/layout.js';
import { LogStore1763500000000 } from './migrations/1763500000000-log-store.js';
import { SeveralChangesPerEntry1763700000000 } from './migrations/1763700000000-several-changes-per-entry.js';
import { LogBlocks1764000000000 } from './migrations/1764000000000-log-blocks.js';
import { MemberHistory1766700000000 } from './migrations/1766700000000-member-history.js';
import { MemberLives1766800000000 } from './migrations/1766800000000-member-lives.js';
import { FailingMembers1766900000000 } from './migrations/1766900000000-failing-members.js';
import { ColumnGrants1767000000000 } from './migrations/1767000000000-column-grants.js';
import { LogLookups1767100000000 } from './migrations/1767100000000-log-lookups.js';
import { DatabaseId1767200000000 } from './migrations/1767200000000-database-id.js';
import { BlockSummaries1767300000000 } from './migrations/1767300000000-block-summaries.js';
import { MemberStanding1767400000000 } from './migrations/1767400000000-member-standing.js';
import { ReasonFacts1767500000000 } from './migrations/1767500000000-reason-facts.js';

/** Any number, the same in all replicas. */
const MIGRATION_LOCK = 7_316_508_312;

export const SHARED_OPTIONS: PostgresDataSourceOptions = {
  type: 'postgres',
  // Otherwise TypeORM searches the disk for the driver, which an installed package has only inside its bundle.
  driver: pg,
  entities: [
    ClusterEventEntity,
    BusPositionEntity,
    MemberChangeEntity,
    HistoryTermEntity,
    HistoryRetentionEntity,
    LogHoldingEntity,
  ],
  migrations: [
    LogStore1763500000000,
    SeveralChangesPerEntry1763700000000,
    LogBlocks1764000000000,
    MemberHistory1766700000000,
    MemberLives1766800000000,
    FailingMembers1766900000000,
    ColumnGrants1767000000000,
    LogLookups1767100000000,
    DatabaseId1767200000000,
    BlockSummaries1767300000000,
    MemberStanding1767400000000,
    ReasonFacts1767500000000,
  ],
  migrationsTableName: 'consumer_migration',
  installExtensions: false,
  applicationName: 'muster-consumer',
};

/**
 * Migrates the schema. When replicas start together, one migrates and the others wait. The lock is scoped to the
 * transaction, because behind a pooler a session lock would outlive the client.
 *
 * @param begin SQL that the transaction begins with.
 * @param whenMade SQL to run only if the tables were just created.
 */
export async function migrate(
  dataSource: DataSource,
  { begin = '', whenMade = '' }: { readonly begin?: string; readonly whenMade?: string | undefined },
): Promise<Layout> {
  const runner = dataSource.createQueryRunner();
  const query: Query = (sql, parameters) => runner.query(sql, parameters);
  try {
    await runner.startTransaction('READ COMMITTED');
    // Migrating a large table can be slow.
    await runner.query(`${begin}; SET LOCAL statement_timeout = 0`);
    await runner.query('SELECT pg_advisory_xact_lock($1)', [MIGRATION_LOCK]);
    await claimFormat(query);
    const done = await new MigrationExecutor(dataSource, runner).executePendingMigrations();
    const isNew = done.some(({ name }) => name === LogStore1763500000000.name);
    const layout = await settleLayout(query, isNew);
    if (isNew && whenMade !== '') await runner.query(whenMade);
    await runner.commitTransaction();
    return layout;
  } catch (error) {
    await runner.rollbackTransaction().catch(() => undefined);
    throw error;
  } finally {
    await runner.release();
  }
}
