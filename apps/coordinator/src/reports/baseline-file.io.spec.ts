import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Baselines, noTotals, type StoredBaselines } from '@muster/reports';
import { BASELINES } from './baseline-file.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-baselines-'));
afterAll(() => rmSync(folder, { recursive: true }));

const series = { name: 'GET /a', idleMs: 0, usual: { ...noTotals(), n: 30, ms: 300 } };
const OLD = { service: 'web', learnedMs: 60_000, load: noTotals(), series: [series] };

async function restored(stored: StoredBaselines): Promise<StoredBaselines[]> {
  const [path, baselines] = [join(folder, 'baselines.gz'), new Baselines()];
  await BASELINES.write(path, [stored]);
  for (const one of await BASELINES.read(path)) baselines.restore(one, 0);
  return [...baselines.stored(0)];
}

test('baselines without outcomes, as release 1.2 writes them, open whole', async () => {
  expect(await restored(OLD)).toMatchObject([OLD]);
});

test('the usual outcomes, errors, flows and jobs survive a restart', async () => {
  const period = { count: 100, failed: 2, ms: 30_000 };
  const failures = { usual: period, held: [period], risenMs: 1, errors: [4_000_000_000], toldShare: 0.05 };
  const all = { failures, answers: { ms: 1, succeeded: 2, redirected: 3, refused: 4, failed: 5, stray: 6 } };
  const outcomes = { all, hosts: failures, traffic: { floors: [80, 0], slotMs: 7 } };
  const errors = [{ of: 'UPDATE a', to: 'postgres://db:5432', count: 90, kinds: [{ id: 'log,Error,,', count: 2 }] }];
  const sources = [{ input: 'topic placed', taken: 50, sent: 40, sentAnywhere: 45 }];
  const flows = {
    inputs: [{ input: 'topic placed', taken: 50, ms: 90_000, flowedMs: 90_000 }],
    topics: [{ topic: 'paid', sources, steadyMs: 90_000, mayBeBatch: false, longestGap: 3 }],
    deadLetters: [{ from: 'placed', failures }],
  };
  const times = { seenAtUnixMs: 9, firstStartUnixMs: 1, startedAtUnixMs: 5, dueAtUnixMs: 7 };
  const [ended, learned] = [
    { atUnixMs: 6, tookMs: 1, isFailed: true },
    { stretches: [[1, 5] as const], pausesMs: [4] },
  ];
  const jobs = [{ name: 'job A.b', ...times, ended, isMissed: true, learned }];
  const stored = { ...OLD, series: [{ ...series, outcomes: all }], outcomes, errors, flows, jobs };
  expect(await restored(stored)).toEqual([stored]);
});
