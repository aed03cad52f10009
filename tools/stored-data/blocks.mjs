/**
 * Writes `format-2/consumer.sql`: the consumer's database of the first release, after this checkout has migrated it and
 * converted its log records to blocks. With the argument 3, it writes `format-3/consumer.sql`, in which an index of a
 * user keeps the table. Needs PostgreSQL with pg_dump.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { OwnPostgres } from '@muster/test-servers';
import { storedFile, until } from '@muster/testing';
import { Conversion } from '../../apps/consumer/dist/blocks/conversion.js';
import { Database } from '../../apps/consumer/dist/database/database.js';

const format = Number(process.argv[2] ?? 2);
const server = await OwnPostgres.start();
const database = new Database({ url: server.url, poolMax: 2, statementTimeoutMs: 30_000, schema: null }, console);
try {
  await server.ask(readFileSync(storedFile(1, 'consumer.sql'), 'utf8'));
  if (format === 3) await server.ask('CREATE INDEX by_source ON log_record (source)');
  database.start();
  await until('the database is open', () => database.state().state === 'up');
  await server.ask(`SELECT setval('log_view_written_unix_seconds', 1)`);
  if (format === 2) await until('all is converted', async () => !(await new Conversion(database).step()));
  const options = ['--inserts', '--no-owner', '--no-acl', '--no-toast-compression'];
  const dump = execFileSync('pg_dump', [...options, server.url], { encoding: 'utf8' });
  // Only psql understands its meta-commands.
  writeFileSync(storedFile(format, 'consumer.sql'), dump.replaceAll(/^\\(un)?restrict \w+$/gm, ''));
} finally {
  await database.stop();
  await server.stop();
}
