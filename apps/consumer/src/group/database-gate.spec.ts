import type { Verdict } from '@muster/messaging';
import { DatabaseGate, type DatabaseGateParts } from './database-gate.js';
import { formatLabel, judgeDatabase, type Seat } from './group-database.js';

const seat = (databaseId: string, sinceUnixMs: number): Seat => ({
  databaseId,
  sinceUnixMs,
  nodeId: `of-${databaseId}`,
});

test('of consumers that joined at once, those of exactly one database stay', () => {
  for (let choice = 0; choice < 6 ** 3; choice++) {
    const seats = [1, 6, 36].map((step) => Math.floor(choice / step) % 6).map((it) => seat(`db-${it % 3}`, it % 2));
    const staying = seats.filter((own) => judgeDatabase(own, true, seats.map(formatLabel)).state === 'open');
    expect(staying).toEqual(seats.filter(({ databaseId }) => databaseId === staying[0]?.databaseId));
    expect(staying).not.toEqual([]);
  }
});

test('a newcomer yields to the members, even if its clock is behind', () => {
  expect(judgeDatabase(seat('new', 1), false, [formatLabel(seat('old', 2))]).reason).toMatch(/of-old.*database\.url/);
});

describe('a consumer', () => {
  const logger = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
  const RIVAL = [formatLabel(seat('other', 1))];

  function consumer() {
    const world = { id: 'own', nowMs: 0 };
    let labels: readonly string[] | null = [];
    let verdict: Verdict = { state: 'undecided', reason: '' };
    const gate = new DatabaseGate({
      database: { use: async () => [{ id: world.id }] } as DatabaseGateParts['database'],
      bus: { groupLabels: async () => labels },
      group: 'group',
      nodeId: 'consumer',
      logger,
      nowMs: () => world.nowMs,
    });
    const sees = async (now: readonly string[] | null, afterMs = 1000): Promise<Verdict['state']> => {
      labels = now;
      world.nowMs += afterMs;
      verdict = (await gate.judge(verdict)) ?? verdict;
      return verdict.state;
    };
    return { world, sees };
  }

  test('takes over once the session of a killed consumer with another database has ended', async () => {
    const { sees } = consumer();
    expect([await sees(RIVAL), await sees(RIVAL, 10_000), await sees([])]).toEqual(['refused', 'refused', 'open']);
  });

  test('that was refused for long does not take over while the right consumers restart', async () => {
    const { sees } = consumer();
    expect([await sees(RIVAL), await sees(RIVAL, 60_000), await sees([])]).toEqual(['refused', 'refused', 'refused']);
  });

  test('keeps its verdict during a rebalance', async () => {
    const { sees } = consumer();
    expect([await sees(null), await sees([]), await sees(null)]).toEqual(['undecided', 'open', 'open']);
  });

  test('applies again when its address leads to another database', async () => {
    const { world, sees } = consumer();
    await sees([]);
    world.id = 'restored';
    expect([await sees([]), await sees([])]).toEqual(['undecided', 'open']);
  });
});
