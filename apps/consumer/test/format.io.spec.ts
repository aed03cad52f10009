/** Databases of other releases are either used, or refused in one line and left unchanged. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { digestsIn, until } from '@muster/testing';
import { claimFormat, type Format, KEPT_TABLE, OWN } from '../src/database/format.js';
import { ENGINE_MAJOR, noteFormat } from '../src/database/pglite/folder-format.js';
import type { Database } from '../src/database/database.js';
import { ConsumerProcess } from '../testing/consumer-process.js';
import { DATABASE_KINDS, newDatabase, newEmbedded, type TestDatabase } from '../testing/databases.js';
import { openDatabase, rowsOf, unopened } from '../testing/sink-fixture.js';

const LATER: Format = { format: KEPT_TABLE.format + 2, readableFrom: KEPT_TABLE.format + 1 };
const HARMLESS: Format = { format: KEPT_TABLE.format + 2, readableFrom: OWN.format };

const claim = (database: Database, own: Format): Promise<void> =>
  database.use((dataSource) => claimFormat((sql, parameters) => dataSource.query(sql, parameters), own));

test('each migration belongs to a format', async () => {
  const target = await newEmbedded();
  const database = await openDatabase(target.url);
  // One more? Raise `OWN` in format.ts, add the format to docs/reference/stored-data.md, and keep what it writes as test data.
  expect([OWN, await rowsOf(database, 'SELECT name FROM consumer_migration ORDER BY id')]).toEqual([
    { format: 2, readableFrom: 1 },
    [
      { name: 'LogStore1763500000000' },
      { name: 'SeveralChangesPerEntry1763700000000' },
      { name: 'LogBlocks1764000000000' },
      { name: 'MemberHistory1766700000000' },
      { name: 'MemberLives1766800000000' },
      // From here on they add only what every release of format 2 ignores.
      { name: 'FailingMembers1766900000000' },
      { name: 'ColumnGrants1767000000000' },
      { name: 'LogLookups1767100000000' },
      { name: 'DatabaseId1767200000000' },
      { name: 'BlockSummaries1767300000000' },
      { name: 'MemberStanding1767400000000' },
      { name: 'ReasonFacts1767500000000' },
    ],
  ]);
  await database.stop();
  await target.drop();
});

describe.each(DATABASE_KINDS)('a database on %s that a later release changed', (kind) => {
  let target: TestDatabase;
  beforeEach(async () => {
    target = await newDatabase(kind);
  });
  afterEach(() => target.drop());

  test('is gone on with where that does no harm, and stays what it is for the later one', async () => {
    const before = await openDatabase(target.url);
    await claim(before, HARMLESS);
    await before.stop();
    const after = await openDatabase(target.url);
    expect(await rowsOf(after, 'SELECT format, readable_from FROM consumer_format')).toEqual([
      { format: HARMLESS.format, readable_from: HARMLESS.readableFrom },
    ]);
    await after.stop();
  });

  test('is refused with the formats and the way back where it changed too much', async () => {
    const before = await openDatabase(target.url);
    await claim(before, LATER);
    await before.stop();
    const { detail } = await unopened(target.url);
    expect(detail).toMatch(
      /^the database has format 5, which takes a release of format 4 or later, and this one has format 3: start the newer release again, or go back to a copy from before it, see docs\/reference\/stored-data\.md/,
    );
    expect(detail).not.toContain('\n');
  });
});

test.each([
  {
    name: 'tables of a later release',
    change: (folder: string) => noteFormat(folder, LATER),
    says: /^the database in \S+ has format 5, which takes a release of format 4 or later, and this one has format 3: start/,
  },
  {
    name: 'another PostgreSQL',
    change: (folder: string) => writeFileSync(join(folder, 'PG_VERSION'), '19\n'),
    says: new RegExp(
      `^the database in \\S+ is of PostgreSQL 19, and this release has PostgreSQL ${ENGINE_MAJOR} inside: start`,
    ),
  },
])('a folder with $name is refused, and not a byte of it is changed', async ({ change, says }) => {
  const target = await newEmbedded();
  const folder = target.url.slice('pglite://'.length);
  change(folder);
  const before = digestsIn(join(folder, '..'));
  const { detail } = await unopened(target.url);
  expect(detail).toMatch(says);
  expect(digestsIn(join(folder, '..'))).toEqual(before);
  await target.drop();
});

const onServer = DATABASE_KINDS.includes('postgres') ? describe : describe.skip;
onServer('a PostgreSQL server', () => {
  test('forgets a migration whose consumer is killed in the middle of it, and the next one does it', async () => {
    const target = await newDatabase('postgres');
    const folder = mkdtempSync(join(tmpdir(), 'muster-half-'));
    const database = await openDatabase(target.url);
    // As before the second migration.
    await rowsOf(database, 'ALTER TABLE member_state DROP COLUMN log_ordinal');
    await rowsOf(database, 'DELETE FROM consumer_migration WHERE id = 2');
    const consumer = new ConsumerProcess({
      busUrl: 'embedded:/nowhere/bus.sock',
      databaseUrl: target.url,
      dataDir: folder,
    });
    const withinMs = 150_000;
    await database.use(
      (dataSource) =>
        dataSource.transaction(async (manager) => {
          await manager.query('LOCK TABLE member_state IN ACCESS SHARE MODE');
          await consumer.start();
          await until('it is in the middle of the migration', async () => {
            const waiting = await rowsOf(
              database,
              `SELECT 1 FROM pg_locks WHERE relation = 'member_state'::regclass AND NOT granted`,
            );
            return waiting.length > 0;
          });
          await consumer.kill();
        }),
      { withinMs },
    );
    await until('the server has noticed', async () => {
      const others = `SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'muster-consumer' AND state <> 'idle' AND pid <> pg_backend_pid()`;
      return (await rowsOf(database, others)).length === 0;
    });
    expect(await rowsOf(database, 'SELECT id FROM consumer_migration WHERE timestamp = 1763700000000')).toEqual([]);
    await database.stop();
    const next = await openDatabase(target.url);
    expect(await rowsOf(next, 'SELECT log_ordinal FROM member_state')).toEqual([]);
    await next.stop();
    await target.drop();
    rmSync(folder, { recursive: true });
  });
});
