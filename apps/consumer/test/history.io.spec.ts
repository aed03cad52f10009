import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { loadConfig } from '@muster/config';
import { type ClusterStatus, EVENTS_TOPIC, type MemberEvent, type MemberStatus } from '@muster/contracts';
import { membersAt, servicesHistory } from '@muster/history';
import { BY_INDEX } from '../src/blocks/planner.js';
import { consumerSchema } from '../src/config.js';
import type { Database } from '../src/database/database.js';
import { MemberHistory1766700000000 } from '../src/database/migrations/1766700000000-member-history.js';
import { MemberLives1766800000000 } from '../src/database/migrations/1766800000000-member-lives.js';
import { FailingMembers1766900000000 } from '../src/database/migrations/1766900000000-failing-members.js';
import { MemberStanding1767400000000 } from '../src/database/migrations/1767400000000-member-standing.js';
import { ReasonFacts1767500000000 } from '../src/database/migrations/1767500000000-reason-facts.js';
import { reconcileHistory } from '../src/history/confirm-history.js';
import { coordinatorStatus } from '../src/history/coordinator-status.js';
import { expireHistory } from '../src/history/expire-history.js';
import { restoreHistory, saveHistory } from '../src/history/history-backup.js';
import { HistoryKeeper } from '../src/history/history-keeper.js';
import { HistoryReader } from '../src/history/history-reader.js';
import { changesOf } from '../src/history/history-sql.js';
import { HistoryController } from '../src/history/history.controller.js';
import { EVENT_TABLE } from '../src/sink/event-table.js';
import { brakeEvent, clusterEvent, eventBatch } from '../testing/batches.js';
import { DATABASE_KINDS, newDatabase, type TestDatabase } from '../testing/databases.js';
import { planOf, rowsRead } from '../testing/plans.js';
import { openDatabase, quiet, replica, rowsOf } from '../testing/sink-fixture.js';

const DAY = 86_400_000;
const NOW = Date.now();
const ago = (days: number): string => new Date(NOW - days * DAY).toISOString();
const days = (from: number, to = 0) => ({ from: ago(from), to: ago(to) });

function event(daysAgo: number, nodeId: string, from: MemberStatus | null, to: MemberStatus): MemberEvent {
  const { data, ...rest } = clusterEvent({ nodeId, to, index: 1000 - daysAgo, time: ago(daysAgo) });
  const member = { ...data.member, service: nodeId.replace(/-.*/, ''), changedAtUnixMs: NOW - daysAgo * DAY };
  return { ...rest, source: '/muster/test', data: { ...data, from, member } };
}

/** `shop-1` has the mark failing. */
function failing(daysAgo: number, isTotal: boolean): MemberEvent {
  const { data, ...rest } = event(daysAgo, 'shop-1', 'HEALTHY', 'HEALTHY');
  const mark = { cause: 'errors', detail: 'it fails', isTotal, isOut: false, sinceUnixMs: NOW - daysAgo * DAY };
  return { ...rest, data: { ...data, member: { ...data.member, failing: mark } } };
}

function statusOf(...latest: readonly MemberEvent[]): ClusterStatus {
  const readings = { healthScore: 100, healthTerms: [], phiScore: 0, lastHeartbeatTime: ago(0), vitals: null };
  const membership = Object.fromEntries(latest.map(({ subject, data }) => [subject, { ...data.member, ...readings }]));
  const counts = { totalNodes: latest.length, healthyNodes: latest.length };
  return {
    ...counts,
    cluster: 'test',
    hasQuorum: true,
    leaderId: 'c',
    index: 1000,
    term: 1,
    ageMs: 0,
    brakes: [],
    membership,
  };
}

const STEADY = event(199, 'shop-1', 'JOINING', 'HEALTHY');
const BACK = event(18, 'billing-2', 'DOWN', 'JOINING');
const EVENTS = [
  event(200, 'shop-1', null, 'JOINING'),
  STEADY,
  event(150, 'billing-1', null, 'JOINING'),
  event(140, 'billing-1', 'JOINING', 'LEFT'),
  event(130, 'billing-2', null, 'JOINING'),
  event(20, 'billing-2', 'JOINING', 'DOWN'),
  BACK,
];

describe.each(DATABASE_KINDS)('history on %s', (kind) => {
  let target: TestDatabase;
  let database: Database;
  let api: HistoryController;

  const migrateAgain = (): Promise<void> =>
    database.use(async ({ queryRunner }) => {
      if (queryRunner === undefined) throw new Error('work has no connection of its own');
      const migrations = [
        new MemberHistory1766700000000(),
        new MemberLives1766800000000(),
        new FailingMembers1766900000000(),
        new MemberStanding1767400000000(),
        new ReasonFacts1767500000000(),
      ];
      for (const migration of migrations.toReversed()) await migration.down(queryRunner);
      for (const migration of migrations) await migration.up(queryRunner);
    });
  /** Stores the events in a database that is as new, newest first as a restore does. */
  async function install(): Promise<void> {
    await rowsOf(database, 'DELETE FROM cluster_event; DELETE FROM member_state; DELETE FROM bus_position');
    await migrateAgain();
    const { positions, writer } = replica(database, EVENT_TABLE);
    await positions.assign([{ topic: EVENTS_TOPIC.name, partition: 0 }]);
    await writer.write(
      eventBatch([{ ...brakeEvent(900, 0), source: STEADY.source, time: ago(100) }, ...EVENTS.toReversed()]),
    );
  }
  const keeperOf = (status: ClusterStatus): HistoryKeeper =>
    new HistoryKeeper({ database, status: async () => status, keepDays: null, logger: quiet });
  const conditionsAt = async (daysAgo: number): Promise<string[]> =>
    (await api.at({ time: ago(daysAgo) })).members.map(({ nodeId, condition }) => `${nodeId} ${condition}`);

  beforeAll(async () => {
    target = await newDatabase(kind);
    database = await openDatabase(target.url);
    api = new HistoryController(new HistoryReader(database));
  });
  beforeEach(install);
  afterAll(async () => {
    await database.stop();
    await target.drop();
  });

  test('keeps the facts of a change, and ends an outage at an event that says it removed the member', async () => {
    const { data, ...rest } = event(19, 'billing-2', 'DOWN', 'DOWN');
    const updateFacts = { kind: 'ended-unwatched' } as const;
    const removal = { ...rest, data: { ...data, update: 'in any words', updateFacts, isRemoved: true } };
    const { positions, writer } = replica(database, EVENT_TABLE);
    await positions.assign([{ topic: EVENTS_TOPIC.name, partition: 0 }]);
    await writer.write(eventBatch([removal], EVENTS.length + 1));
    expect(await api.member('billing-2', days(19.5, 18.5))).toMatchObject({
      downMs: DAY / 2,
      changes: [{ reasonFacts: updateFacts }],
    });
  });

  test('answers for any period, also one without changes', async () => {
    expect(await api.service('billing', days(28, 18))).toMatchObject({
      availability: 0.8,
      betweenFailuresMs: 8 * DAY,
      members: [{ name: 'billing-2' }],
      changes: [{ atUnixMs: NOW - 20 * DAY, from: 'JOINING', to: 'DOWN', reason: 'test', marks: [] }],
    });
    expect(await api.service('billing', days(136, 135))).toMatchObject({ availability: 0, failureCount: 0 });
    expect(await api.member('shop-1', days(201, 100))).toMatchObject({ upMs: 100 * DAY, unknownMs: DAY });
    expect(await conditionsAt(19.5)).toEqual(['billing-2 down', 'shop-1 up']);
  });

  test('a member that does none of its job is down for that time, and so is its service', async () => {
    const { positions, writer } = replica(database, EVENT_TABLE);
    await positions.assign([{ topic: EVENTS_TOPIC.name, partition: 0 }]);
    await writer.write(
      eventBatch([failing(50, false), failing(48, true), event(45, 'shop-1', 'HEALTHY', 'HEALTHY')], 100),
    );
    const expected = { upMs: 7 * DAY, downMs: 3 * DAY, outages: [{ cause: { failing: { detail: 'it fails' } } }] };
    expect(await api.member('shop-1', days(52, 42))).toMatchObject(expected);
    expect(await api.service('shop', days(52, 42))).toMatchObject(expected);
    await migrateAgain();
    expect(await api.service('shop', days(52, 42))).toMatchObject(expected);
  });

  test('an excluded member hides no outage, also in rows from before the column', async () => {
    const { positions, writer } = replica(database, EVENT_TABLE);
    await positions.assign([{ topic: EVENTS_TOPIC.name, partition: 0 }]);
    const copy = event(60, 'shop-2', null, 'JOINING');
    const member = { ...copy.data.member, excluded: { cause: 'environment', detail: 'it names staging' } };
    const outage = [event(50, 'shop-1', 'HEALTHY', 'DOWN'), event(47, 'shop-1', 'DOWN', 'JOINING')];
    await writer.write(eventBatch([{ ...copy, data: { ...copy.data, member } }, ...outage], 100));
    expect(await api.service('shop', days(52, 42))).toMatchObject({ downMs: 3 * DAY });
    await migrateAgain();
    expect(await api.service('shop', days(52, 42))).toMatchObject({ downMs: 3 * DAY });
  });

  test('the outage of a member ends when the status no longer lists it', async () => {
    const { positions, writer } = replica(database, EVENT_TABLE);
    await positions.assign([{ topic: EVENTS_TOPIC.name, partition: 0 }]);
    await writer.write(eventBatch([event(50, 'shop-1', 'HEALTHY', 'DOWN')], 100));
    await reconcileHistory(database, statusOf(BACK), new Date(NOW - 49 * DAY));
    expect(await api.service('shop', days(52, 42))).toMatchObject({ upMs: 2 * DAY, downMs: DAY, offMs: 7 * DAY });
  });

  test('the mark failing is taken from the status when its event is missing', async () => {
    await reconcileHistory(database, statusOf(failing(30, true), BACK), new Date(NOW));
    expect(await conditionsAt(25)).toContain('shop-1 down');
  });

  test('the rows of a period give the same answers as all rows, in whichever order they came', async () => {
    const { positions, writer } = replica(database, EVENT_TABLE);
    await positions.assign([{ topic: EVENTS_TOPIC.name, partition: 0 }]);
    const late = [
      event(60, 'mail-1', 'LEFT', 'JOINING'),
      event(110, 'mail-1', 'JOINING', 'LEFT'),
      event(120, 'mail-1', null, 'JOINING'),
      event(70, 'tax-1', 'HEALTHY', 'LEFT'),
      event(40, 'tax-2', null, 'JOINING'),
      event(90, 'shop-1', 'HEALTHY', 'SUSPECT'),
      { ...event(89, 'shop-1', 'SUSPECT', 'HEALTHY'), time: ago(105) },
    ];
    for (const [at, one] of late.entries()) await writer.write(eventBatch([one], 100 + at));
    const reader = new HistoryReader(database);
    const all = await reader.read({ fromUnixMs: 0, toUnixMs: NOW }, NOW);
    expect(all.changes).toHaveLength(EVENTS.length + late.length);
    for (let fromUnixMs = NOW - 210 * DAY; fromUnixMs < NOW; fromUnixMs += 15 * DAY) {
      const query = { fromUnixMs, toUnixMs: fromUnixMs + 15 * DAY, stepCount: 0, limit: 100 };
      const some = await reader.read(query, NOW);
      expect(servicesHistory(some, query)).toEqual(servicesHistory(all, query));
      expect(membersAt(some, fromUnixMs)).toEqual(membersAt(all, fromUnixMs));
    }
  });

  test('EXPLAIN shows that a period reads neither earlier changes nor members that had left', async () => {
    await rowsOf(
      database,
      `INSERT INTO member_change SELECT node_id, '/muster/test', 1, n, 0, to_timestamp(n), 'job', 'a', NULL, status, '{}', '', false
       FROM generate_series(1, 500) AS n, LATERAL (VALUES ('job-0', 'HEALTHY'), ('job-' || n, 'LEFT')) AS v(node_id, status)`,
    );
    const plan = await database.use(
      async (manager) => {
        await manager.query(BY_INDEX);
        return planOf(manager, changesOf('all'), [ago(1), ago(0)]);
      },
      { transaction: 'snapshot' },
    );
    expect(rowsRead(plan, /^member_/)).toBeLessThan(100);
  });

  test('time after the last event is known only with a quorum and with every event stored', async () => {
    const unknownAfter = async (status: ClusterStatus): Promise<number> => {
      await keeperOf(status).round();
      return (await api.member('shop-1', days(30))).unknownMs;
    };
    expect(await unknownAfter({ ...statusOf(STEADY, BACK), hasQuorum: false })).toBe(18 * DAY);
    expect(await unknownAfter(statusOf(BACK, event(1, 'shop-1', 'HEALTHY', 'DOWN')))).toBe(18 * DAY);
    expect(await unknownAfter(statusOf(STEADY, BACK))).toBe(0);
  });

  test('members whose events were lost are taken from the status', async () => {
    await keeperOf(statusOf(BACK, event(300, 'mail-1', 'JOINING', 'HEALTHY'))).round();
    expect(await conditionsAt(1)).toEqual(['billing-2 up', 'mail-1 up', 'shop-1 unknown']);
  });

  test('an event that arrives after its snapshot replaces it', async () => {
    const late = event(50, 'shop-1', 'HEALTHY', 'DOWN');
    await keeperOf(statusOf(BACK, late)).round();
    expect(await conditionsAt(60)).toContain('shop-1 unknown');
    const { positions, writer } = replica(database, EVENT_TABLE);
    await positions.assign([{ topic: EVENTS_TOPIC.name, partition: 0 }]);
    await writer.write(eventBatch([late], 100));
    expect(await conditionsAt(60)).toContain('shop-1 up');
  });

  test('a new database keeps 90 days, and the state of members that last changed before', async () => {
    const keeper = keeperOf(statusOf(STEADY, BACK));
    await keeper.round();
    const before = await api.services(days(89));
    for (let round = 1; round < 10; round++) await keeper.round();
    const kept = await rowsOf<{ age: number }>(
      database,
      'SELECT 1000 - log_index::int AS age FROM cluster_event ORDER BY time',
    );
    expect(kept.map(({ age }) => age)).toEqual([199, 130, 20, 18]);
    expect(await api.services(days(89))).toEqual(before);
    expect(await conditionsAt(89)).toEqual(['billing-2 up', 'shop-1 up']);
    expect(await api.at({ time: ago(91) })).toMatchObject({ isKnown: false });
  });

  test('an existing database gets its history, and keeps it until a retention is set', async () => {
    await migrateAgain();
    expect(await expireHistory(database, null)).toBe(0);
    expect(await conditionsAt(145)).toEqual(['billing-1 up', 'shop-1 up']);
    expect(await expireHistory(database, 30)).toBeGreaterThan(0);
  });

  test('a restore brings back confirmations, snapshots and the unlimited retention', async () => {
    await migrateAgain();
    await keeperOf(statusOf(STEADY, BACK, event(300, 'mail-1', null, 'HEALTHY'))).round();
    const before = await api.services(days(365));
    const saved = await saveHistory(database);
    await install();
    await restoreHistory(database, saved);
    expect(await expireHistory(database, null)).toBe(0);
    expect(await api.services(days(365))).toEqual(before);
  });

  test('an unknown name and a period with too many changes are refused with the cause', async () => {
    await expect(api.service('biling', {})).rejects.toThrow("a service named 'biling'");
    await expect(api.member('a\0', {})).rejects.toMatchObject({ code: 'QUERY_INVALID' });
    await expect(new HistoryController(new HistoryReader(database, 3)).services(days(365))).rejects.toThrow(
      'more than 3 changes',
    );
  });
});

test('the status comes from a coordinator with a quorum, and a refusal names the missing role', async () => {
  const token = 't'.repeat(40);
  const server = createServer(({ url = '', headers }, response) => {
    response.statusCode = headers.authorization === `Bearer ${token}` ? 200 : 401;
    response.end(JSON.stringify({ ...statusOf(STEADY), hasQuorum: url.startsWith('/second/') }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const read = (env: object) =>
    coordinatorStatus(
      loadConfig(consumerSchema, { env: { MUSTER_CLUSTER_COORDINATORS: `${url}/first,${url}/second`, ...env } }),
    )();
  try {
    expect(await read({ MUSTER_TOKEN: token })).toMatchObject({ hasQuorum: true });
    await expect(read({})).rejects.toThrow('needs the role viewer');
  } finally {
    server.close();
  }
});
