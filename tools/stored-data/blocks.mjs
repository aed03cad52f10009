/**
 * Writes `format-2/consumer.sql`: the consumer's database of the first release, after this checkout has migrated it and
 * converted its log records to blocks. Needs PostgreSQL with pg_dump.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { OwnPostgres } from '@muster/test-servers';
import { storedFile, until } from '@muster/testing';
import { Conversion } from '../../apps/consumer/dist/blocks/conversion.js';
import { Database } from '../../apps/consumer/dist/database/database.js';

const server = await OwnPostgres.start();
const database = new Database({ url: server.url, poolMax: 2, statementTimeoutMs: 30_000, schema: null }, console);
try {
  await server.ask(readFileSync(storedFile(1, 'consumer.sql'), 'utf8'));
  database.start();
  await until('the database is open', () => database.state().state === 'up');
  await server.ask(`SELECT setval('log_view_written_unix_seconds', 1)`);
  await until('all is converted', async () => !(await new Conversion(database).step()));
  const options = ['--inserts', '--no-owner', '--no-acl', '--no-toast-compression'];
  const dump = execFileSync('pg_dump', [...options, server.url], { encoding: 'utf8' });
  // Only psql understands its meta-commands.
  writeFileSync(storedFile(2, 'consumer.sql'), dump.replaceAll(/^\\(un)?restrict \w+$/gm, ''));
} finally {
  await database.stop();
  await server.stop();
}
