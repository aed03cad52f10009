import { findDatabaseAdvice } from '@muster/report-texts';
import { OwnPostgres } from '@muster/test-servers';
import { eventually, until } from '@muster/testing';
import { adviseOnError, type CommandLine, pasteSql, stopAfterTest, type Suite, typeInto } from './suite.js';

export const POSTGRES: Suite = {
  title: 'on PostgreSQL, an ordinary login finds the holder of a lock and sees that the server is read-only',
  commands: ['postgres-sessions', 'postgres-read-only'],
  async run(copy) {
    const server = stopAfterTest(await OwnPostgres.start());
    const { host } = new URL(server.url);
    const psql = (user: string): CommandLine => ['psql', '-XAt', `postgres://${user}:secret@${host}/postgres`];
    for (const user of ['ada', 'shop', 'migrator']) await server.ask(`CREATE USER ${user} PASSWORD 'secret'`);
    await server.ask('CREATE TABLE item (id int); ALTER TABLE item OWNER TO migrator; GRANT SELECT ON item TO shop');
    const holder = typeInto(psql('migrator'), 'BEGIN; ALTER TABLE item ADD note text; SELECT pg_backend_pid();');
    const pid = await until('the table is locked', () => /^\d+$/m.exec(holder.output)?.[0]);
    const waiter = typeInto(psql('shop'), "SELECT 'unblocked', count(*) FROM item;");

    const advice = findDatabaseAdvice({ scheme: 'postgres', place: host })?.ifWaiting;
    expect(adviseOnError('55P03', server.url)).toBe(advice);
    const [findHolder] = copy(advice);
    const rows = await eventually(
      'the blocked session names the holder',
      () => pasteSql(psql('ada'), findHolder),
      (output) => output.includes(`|{${pid}}|shop|`),
    );
    expect(rows).toContain(`${pid}|{}|migrator|psql|||<insufficient privilege>`);

    expect(advice).toContain('pg_read_all_stats');
    await server.ask('GRANT pg_read_all_stats TO ada');
    expect(await pasteSql(psql('ada'), findHolder)).toContain(`${pid}|{}|migrator|psql|idle in transaction|`);

    expect(advice).toMatch(/pg_terminate_backend.*pg_signal_backend/);
    const endHolder = (): Promise<string> => pasteSql(psql('ada'), `SELECT pg_terminate_backend(${pid});`);
    expect(await endHolder()).toContain('ERROR');
    await server.ask('GRANT pg_signal_backend TO ada');
    expect(await endHolder()).toBe('t\n');
    await until('the blocked query ends', () => waiter.output.includes('unblocked'));

    const [checkReadOnly] = copy(adviseOnError('25006', server.url));
    expect(await pasteSql(psql('ada'), checkReadOnly)).toBe('f|off\n');
    await server.ask('ALTER DATABASE postgres SET default_transaction_read_only = on');
    expect(await pasteSql(psql('ada'), checkReadOnly)).toBe('f|on\n');
  },
};
