/** Reachable servers that cannot store: the reported state, how often it is logged, and recovery. */
import { type Logger, LOGS_TOPIC, RetryLater } from '@muster/contracts';
import { Cable, eventually, until } from '@muster/testing';
import { Database } from '../src/database/database.js';
import { workOf } from '../src/sink/batch-report.js';
import { LOG_TABLE } from '../src/sink/log-table.js';
import { batchOf, logs } from '../testing/batches.js';
import { DATABASE_KINDS, newDatabase, onServer, type TestDatabase } from '../testing/databases.js';
import { countOf, quiet, replica, SETTINGS } from '../testing/sink-fixture.js';

const P0 = { topic: LOGS_TOPIC.name, partition: 0 };
const P1 = { topic: LOGS_TOPIC.name, partition: 1 };

/** Records each logged change of state. */
function openWatched(url: string): { database: Database; told: string[]; polls: () => number } {
  const told: string[] = [];
  const logger: Logger = { ...quiet, info: (_, text) => told.push(text), warn: (_, text) => told.push(text) };
  const database = new Database({ ...SETTINGS, url }, logger);
  const { poll } = database;
  let polls = 0;
  database.poll = (manager) => {
    polls++;
    return poll(manager);
  };
  database.start();
  return { database, told, polls: () => polls };
}
const classOfOutage = ({ outage }: Database) =>
  workOf(false, { topic: 'logs', ms: 1, decodeMs: 0, storeMs: 1 }, undefined, outage).cause?.class;
const THERE = 'the database is available';
const AWAY = 'the database is unavailable; trying again';

const described = DATABASE_KINDS.includes('postgres') ? describe : describe.skip;
described('a PostgreSQL server', () => {
  let target: TestDatabase;
  beforeEach(async () => {
    target = await newDatabase('postgres');
  });
  afterEach(() => target.drop());

  test.each([
    { what: 'refuses connections', isCut: true, expected: 'connect' },
    { what: 'does not answer a login', delayMs: 7000, expected: 'timeout' },
    { what: 'refuses the login', parts: { username: 'nobody_here' }, expected: 'auth' },
    { what: 'lacks the database', parts: { pathname: '/not_here' }, expected: 'remote' },
  ])('that $what fails batches as $expected', async ({ isCut, delayMs, parts, expected }) => {
    const cable = new Cable(new URL(target.url));
    cable.delayMs = delayMs ?? null;
    await cable.mend();
    if (isCut) cable.cut();
    const { database } = openWatched(
      Object.assign(new URL(target.url), { host: `127.0.0.1:${cable.port}` }, parts as Partial<URL>).href,
    );
    try {
      await until('it is down', () => database.state().state === 'down', 20_000);
      expect(classOfOutage(database)).toBe(expected);
    } finally {
      await database.stop();
      cable.cut();
    }
  });

  test('that does not answer a query fails batches as timeout, also when that ends other queries', async () => {
    const { database } = openWatched(target.url);
    try {
      await until('it is up', () => database.state().state === 'up');
      const slow = (withinMs: number) => database.use((manager) => manager.query('SELECT pg_sleep(5)'), { withinMs });
      await Promise.all([
        expect(slow(2000)).rejects.toThrow('no answer'),
        expect(slow(10_000)).rejects.toThrow('terminated'),
      ]);
      expect(classOfOutage(database)).toBe('timeout');
    } finally {
      await database.stop();
    }
  });

  test('whose disk is full is down once, with the reason, until the batch that failed is stored', async () => {
    const { database, told, polls } = openWatched(target.url);
    await until('it is up', () => database.state().state === 'up');
    const { positions, writer } = replica(database, LOG_TABLE);
    await positions.assign([P0, P1]);
    await onServer(
      target.url,
      `CREATE FUNCTION full_disk() RETURNS trigger LANGUAGE plpgsql AS
        $$ BEGIN RAISE EXCEPTION 'could not extend file: No space left on device' USING ERRCODE = 'disk_full'; END $$;
       CREATE TRIGGER full_disk BEFORE INSERT ON log_recent FOR EACH ROW WHEN (NEW.message = 'large') EXECUTE FUNCTION full_disk()`,
    );
    const large = batchOf({ values: logs(3, { message: 'large' }) });
    await expect(writer.write(large)).rejects.toThrow(RetryLater);
    expect(database.state()).toMatchObject({ state: 'down', detail: expect.stringMatching(/No space left/) });
    expect(classOfOutage(database)).toBe('remote');
    const before = polls();
    for (let batch = 0; batch < 5; batch++)
      await writer.write(batchOf({ partition: 1, first: batch, values: logs(1) }));
    await until('it was looked at', () => polls() >= before + 2);
    expect(database.state().state).toBe('down');
    await onServer(target.url, 'DROP TRIGGER full_disk ON log_recent');
    await writer.write(large);
    expect(database.state().state).toBe('up');
    expect(told).toEqual([THERE, AWAY, THERE]);
    await database.stop();
  });

  test('that failed a partition is well again when another consumer has taken that over', async () => {
    const { database } = openWatched(target.url);
    await until('it is up', () => database.state().state === 'up');
    const { positions, writer } = replica(database, LOG_TABLE);
    await positions.assign([P0, P1]);
    await onServer(target.url, 'ALTER TABLE log_recent RENAME COLUMN message TO words');
    await expect(writer.write(batchOf({ values: logs(1) }))).rejects.toThrow(RetryLater);
    expect(database.state().state).toBe('down');
    await positions.assign([P1]);
    expect(database.state().state).toBe('up');
    await database.stop();
  });

  test('that only reads, as an old primary does, is down once and left for one that writes', async () => {
    const { database, told } = openWatched(target.url);
    await until('it is up', () => database.state().state === 'up');
    const name = new URL(target.url).pathname.slice(1);
    await onServer(target.url, `ALTER DATABASE ${name} SET default_transaction_read_only = on`);
    await endSessions(target.url);
    const reason = () => database.state().detail;
    await eventually('it says so', reason, (text) => text.includes('read-only transaction'));
    await expect(database.use((manager) => manager.query('SELECT 1'))).rejects.toMatchObject({ code: 'DATABASE_DOWN' });
    await onServer(process.env['DATABASE_URL'] ?? '', `ALTER DATABASE ${name} RESET ALL`);
    await until('it is up again', () => database.state().state === 'up');
    expect(told).toEqual([THERE, AWAY, THERE]);
    await database.stop();
  });

  test('whose connections go silent is given new ones, and what waited is stored', async () => {
    const cable = new Cable(new URL(target.url));
    await cable.mend();
    const url = new URL(target.url);
    url.port = String(cable.port);
    const { database } = openWatched(url.href);
    await until('it is up', () => database.state().state === 'up');
    const { positions, writer } = replica(database, LOG_TABLE);
    await positions.assign([P0]);
    await writer.write(batchOf({ values: logs(1) }));
    cable.hush();
    const batch = batchOf({ first: 1, values: logs(5) });
    const isStored = () =>
      writer.write(batch).then(
        () => true,
        () => false,
      );
    await eventually('it is stored', isStored, Boolean);
    expect(await countOf(database, 'log_record')).toBe(6);
    await database.stop();
    cable.cut();
  });

  test('that comes back empty gets its tables again', async () => {
    const { database } = openWatched(target.url);
    await until('it is up', () => database.state().state === 'up');
    await onServer(target.url, 'DROP SCHEMA public CASCADE; CREATE SCHEMA public');
    await eventually(
      'they are there',
      () => countOf(database, 'log_record').catch(() => -1),
      (count) => count === 0,
    );
    await until('it is up again', () => database.state().state === 'up');
    await database.stop();
  });

  test('on which the user owns a schema and nothing else has its tables there', async () => {
    const user = `tenant_${process.pid}`;
    await onServer(
      target.url,
      `REVOKE ALL ON SCHEMA public FROM PUBLIC; CREATE ROLE ${user} LOGIN;
       CREATE SCHEMA tenant AUTHORIZATION ${user}`,
    );
    const url = new URL(target.url);
    url.username = user;
    const refused = openWatched(url.href).database;
    await eventually(
      'it says what to do',
      () => refused.state().detail,
      (text) => text.includes('name it in database.schema'),
    );
    await refused.stop();
    url.search = '?schema=tenant';
    const { database } = openWatched(url.href);
    await until('it is up', () => database.state().state === 'up');
    const { positions, writer } = replica(database, LOG_TABLE);
    await positions.assign([P0]);
    await writer.write(batchOf({ values: logs(4) }));
    expect(await countOf(database, 'tenant.log_record')).toBe(4);
    await database.stop();
    await onServer(target.url, `DROP OWNED BY ${user}; DROP ROLE ${user}`);
  });
});

const endSessions = (url: string): Promise<void> =>
  onServer(
    url,
    'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()',
  );
