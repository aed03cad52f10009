import { findDatabaseAdvice } from '@muster/report-texts';
import { OwnServer } from '@muster/test-servers';
import { eventually, until } from '@muster/testing';
import { expectCertificateShown, issueCertificate } from './certificates.js';
import { adviseOnError, type CommandLine, pasteSql, stopAfterTest, type Suite, typeInto } from './suite.js';

/** The advice names these for each product. */
const PRODUCTS = {
  mariadb: {
    killPrivilege: 'CONNECTION ADMIN',
    lockSource: 'metadata_lock_info',
    findTableLock:
      "INSTALL SONAME 'metadata_lock_info'; SELECT DISTINCT thread_id FROM information_schema.metadata_lock_info WHERE table_name = 'item'",
  },
  mysql: {
    killPrivilege: 'CONNECTION_ADMIN',
    lockSource: 'sys.schema_table_lock_waits',
    findTableLock: 'SELECT DISTINCT blocking_pid FROM sys.schema_table_lock_waits',
  },
};

export const createMysqlSuite = (product: keyof typeof PRODUCTS): Suite => ({
  title: `on ${product}, the advice finds the holder of a lock, the read-only mode and the certificate`,
  commands: ['mysql-sessions', 'mysql-read-only', 'certificate-starttls'],
  async run(copy) {
    const { killPrivilege, lockSource, findTableLock } = PRODUCTS[product];
    const { certFile, keyFile } = await issueCertificate();
    const server = stopAfterTest(await OwnServer.start(product, [`--ssl-cert=${certFile}`, `--ssl-key=${keyFile}`]));
    const { host, port } = new URL(server.url);
    const options = ['--no-defaults', '--host=127.0.0.1', `--port=${port}`, '--unbuffered', '--skip-column-names'];
    const login = (user: string): CommandLine => ['mariadb', ...options, `--user=${user}`, 'shop'];
    const administer = (sql: string): Promise<string> => server.client('-e', sql);
    await administer(`CREATE DATABASE shop; CREATE TABLE shop.item (id int PRIMARY KEY); INSERT shop.item VALUES (1);
      CREATE USER ada, shop, migrator; GRANT ALL ON shop.* TO ada, shop, migrator`);

    const advice = findDatabaseAdvice({ scheme: 'mysql', place: host })?.ifWaiting;
    expect(adviseOnError('ER_LOCK_WAIT_TIMEOUT', server.url)).toBe(advice);
    for (const name of ['PROCESS', killPrivilege, lockSource]) expect(advice).toContain(name);
    const [findHolder] = copy(advice);
    expect(await pasteSql(login('ada'), findHolder)).toMatch(/Access denied.*PROCESS/);
    await administer('GRANT PROCESS ON *.* TO ada');

    // An idle connection of a pool is older than the holder.
    const idle = typeInto(login('shop'), "SELECT SLEEP(1), 'idle';");
    await until('a connection is idle', () => idle.output.includes('idle'));
    const block = async (lock: string, query: string) => {
      const holder = typeInto(login('migrator'), `${lock}; SELECT CONNECTION_ID();`);
      const id = await until('the lock is held', () => /^\d+$/m.exec(holder.output)?.[0]);
      const waiter = typeInto(login('shop'), `${query}; SELECT 'unblocked';`);
      // InnoDB refreshes its table of transactions only if nobody has read it for 0.1 s, so this waits without it.
      await until('the query waits', async () => (await administer('SHOW PROCESSLIST')).includes(query));
      return { id, waiter };
    };

    const rowLock = await block('BEGIN; DELETE FROM item', 'DELETE FROM item');
    expect(await pasteSql(login('ada'), findHolder)).toMatch(new RegExp(`^${rowLock.id}\tmigrator\t`));
    expect(await pasteSql(login('ada'), `KILL ${rowLock.id};`)).toContain('You are not owner');
    await administer(`GRANT ${killPrivilege} ON *.* TO ada`);
    expect(await pasteSql(login('ada'), `KILL ${rowLock.id};`)).toBe('');
    await until('the blocked query ends', () => rowLock.waiter.output.includes('unblocked'));

    const tableLock = await block('LOCK TABLES item WRITE', 'SELECT id FROM item');
    await eventually(
      'no row has trx_started',
      () => pasteSql(login('ada'), findHolder),
      (rows) => rows.includes('Waiting for table metadata lock') && !/\t\d{4}-\d\d-\d\d /.test(rows),
    );
    expect(await administer(findTableLock)).toBe(`${tableLock.id}\n`);
    await administer(`KILL ${tableLock.id}; SET GLOBAL read_only = 1`);

    for (const code of ['ER_READ_ONLY_MODE', 'ER_OPTION_PREVENTS_STATEMENT'])
      expect(await pasteSql(login('shop'), copy(adviseOnError(code, server.url))[0])).toMatch(/^read_only\tON$/m);
    await expectCertificateShown(server.url, copy);
  },
});
