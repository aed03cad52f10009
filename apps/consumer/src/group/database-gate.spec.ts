import type { Verdict } from '@muster/messaging';
import { DatabaseGate, type DatabaseGateParts } from './database-gate.js';
import { formatLabel, judgeDatabase, type Seat, type Standing } from './group-database.js';

const seat = (databaseId: string, sinceUnixMs: number, standing: Standing = 'configured'): Seat => ({
  standing,
  databaseId,
  sinceUnixMs,
  nodeId: `of-${databaseId}`,
});

test('of consumers that joined at once, those of exactly one database stay', () => {
  const wrong: Seat[][] = [];
  const standings = ['fallback', 'configured', 'proven'] as const;
  for (let choice = 0; choice < 6 ** 3 * 3 ** 3; choice++) {
    const standingOf = (database: number) => standings[Math.floor(choice / 6 ** 3 / 3 ** database) % 3];
    const seats = [1, 6, 36]
      .map((step) => Math.floor(choice / step) % 6)
      .map((it) => seat(`db-${it % 3}`, it % 2, standingOf(it % 3)));
    const staying = seats.filter((own) => judgeDatabase(own, true, seats.map(formatLabel)).state === 'open');
    const ofOneDatabase = seats.filter(({ databaseId }) => databaseId === staying[0]?.databaseId);
    if (staying.length === 0 || JSON.stringify(staying) !== JSON.stringify(ofOneDatabase)) wrong.push(seats);
  }
  expect(wrong).toEqual([]);
});

test('a newcomer yields to the members, even if its clock is behind', () => {
  expect(judgeDatabase(seat('new', 1), false, [formatLabel(seat('old', 2))]).reason).toMatch(/of-old.*database\.url/);
});

test.each<[Standing, Standing, boolean]>([
  ['proven', 'fallback', true],
  ['configured', 'fallback', false],
  ['proven', 'configured', false],
  ['proven', 'proven', false],
  ['fallback', 'fallback', false],
])('a %s newcomer displaces a %s member: %s', (newcomer, member, displaces) => {
  const [late, early] = [seat('late', 2, newcomer), seat('early', 1, member)];
  expect(judgeDatabase(late, false, [formatLabel(early)]).state).toBe(displaces ? 'open' : 'refused');
  expect(judgeDatabase(early, true, [early, late].map(formatLabel)).state).toBe(displaces ? 'refused' : 'open');
});

test('a member of release 2.0, which would not yield, is never displaced', () => {
  expect(judgeDatabase(seat('late', 2, 'proven'), false, ['early 1 of-early']).state).toBe('refused');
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
      isConfigured: true,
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

  test('that was refused for long takes over when a member that lacked database.url has gone', async () => {
    const { sees } = consumer();
    const rival = [formatLabel(seat('other', 1, 'fallback'))];
    expect([await sees(rival), await sees(rival, 60_000), await sees([])]).toEqual(['refused', 'refused', 'open']);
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
