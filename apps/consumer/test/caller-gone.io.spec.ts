/** Queries whose clients have disconnected, at a whole consumer. */
import { withinMs } from '@muster/base';
import { until } from '@muster/testing';
import { LogReader } from '../src/query/log-reader.js';
import { ConsumerUnderTest } from '../testing/consumer-under-test.js';
import { DATABASE_KINDS, newDatabase, type TestDatabase } from '../testing/databases.js';

describe.each(DATABASE_KINDS)('on %s', (kind) => {
  let target: TestDatabase;
  let consumer: ConsumerUnderTest;

  beforeAll(async () => {
    target = await newDatabase(kind);
    consumer = await ConsumerUnderTest.start(target.url);
    await consumer.publish(10);
    await until('the records are stored', async () => (await consumer.count()) === 10);
  });
  afterAll(async () => {
    await consumer.stop();
    await target.drop();
  });

  test.each(['/logs', '/logs/count', '/events'])('%s leaves the queue while all turns are taken', async (path) => {
    const { database } = consumer;
    const end = Promise.withResolvers<void>();
    const turns = Array.from({ length: 4 }, () => database.asQuery(() => end.promise));
    const asQuery = database.asQuery.bind(database);
    const [client, queued] = [new AbortController(), Promise.withResolvers<unknown>()];
    database.asQuery = (query, callerGone) => {
      const result = asQuery(query, callerGone);
      queued.resolve(result);
      client.abort();
      return result;
    };
    try {
      await expect(consumer.ask(path, client.signal)).rejects.toMatchObject({ name: 'AbortError' });
      await expect(withinMs(queued.promise, 10_000)).rejects.toMatchObject({ code: 'QUERIES_EXHAUSTED' });
    } finally {
      database.asQuery = asQuery;
      end.resolve();
      await Promise.all(turns);
    }
    expect((await consumer.ask(path)).status).toBe(200);
  });

  test('a search ends before its next statement, and the database stays up', async () => {
    const { database } = consumer;
    const [before, client] = [database.state(), new AbortController()];
    const search = new LogReader(database).logs({ limit: 1 }, client.signal);
    client.abort();
    await expect(search).rejects.toMatchObject({ code: 'QUERIES_EXHAUSTED' });
    expect([database.state(), await consumer.count()]).toEqual([before, 10]);
  });
});
