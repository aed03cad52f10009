import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { performanceOfProblem } from '@muster/charts';
import type { Logger, Performance, Problem } from '@muster/contracts';
import { EMPTY_PROBLEM_STATE, type ProblemState } from '@muster/problems';
import { ProblemInputs } from '../../recording/problem-inputs.js';
import { RecordFiles } from './record-files.js';
import { RecordKeeper } from './record-keeper.js';
import { ReleasedCharts } from './released-charts.js';

const [T0, MINUTE_MS, DAY_MS] = [1_800_000_000_000, 60_000, 86_400_000];
const OUTAGE = {
  key: 'service/shop',
  kind: 'failing',
  severity: 'critical',
  title: 'shop fails GET /jane',
  reason: 'No user jane.',
  advice: '',
  nodeIds: [],
  memberCount: 1,
  openedAtUnixMs: T0 - MINUTE_MS,
  closedAtUnixMs: T0,
} satisfies Problem;

/** Charts in which so many steps have figures. */
function chartsWith(stepCount: number): Performance {
  const { history, state } = new ProblemInputs();
  const query = performanceOfProblem(OUTAGE, { history, members: [], reports: state.reports.view(0), nowUnixMs: T0 });
  for (;;) {
    const { done, value } = query.next();
    if (done) return { ...value, lines: { ...value.lines, meanMs: Array.from({ length: stepCount }, () => 5) } };
  }
}

let folder: string;
let world: { nowMs: number; state: ProblemState; own: Performance; records: Problem[]; charts: Performance[] };

function start(): RecordKeeper {
  return new RecordKeeper({
    files: new RecordFiles(join(folder, 'problem-records')),
    released: new ReleasedCharts(folder),
    state: () => world.state,
    measure: () => Promise.resolve(world.own),
    peers: {
      recordsOf: () => Promise.resolve({ answers: world.records, isComplete: true }),
      chartsOf: () => Promise.resolve({ answers: world.charts, isComplete: true }),
    },
    clock: { nowMs: () => world.nowMs, nowUnixMs: () => T0 + world.nowMs },
    logger: { warn: () => undefined } as unknown as Logger,
  });
}

async function keepAt(nowMs: number, keeper = start()): Promise<RecordKeeper> {
  world.nowMs = nowMs;
  await keeper.keep();
  return keeper;
}

async function record(): Promise<RecordKeeper> {
  const keeper = start();
  keeper.take(OUTAGE);
  await keepAt(0, keeper);
  return keepAt(4 * MINUTE_MS, keeper);
}

const listFiles = (): string[] => globSync(join(folder, 'problem-records', '*'));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'muster-records-'));
  world = { nowMs: 0, state: EMPTY_PROBLEM_STATE, own: chartsWith(9), records: [], charts: [] };
});
afterEach(() => rmSync(folder, { recursive: true }));

test('a problem and its charts open after a restart on the thirtieth day, and are gone a day later', async () => {
  await record();
  world.own = chartsWith(0);
  const keeper = await keepAt(30 * DAY_MS);
  expect([await keeper.find(OUTAGE.key, OUTAGE.openedAtUnixMs + 999), await keeper.find(OUTAGE.key)]).toEqual([
    OUTAGE,
    OUTAGE,
  ]);
  expect(await keeper.find(OUTAGE.key, T0)).toBeUndefined();
  expect((await keeper.findCharts(OUTAGE))?.lines.meanMs).toHaveLength(9);
  await keepAt(31 * DAY_MS, keeper);
  expect([await keeper.find(OUTAGE.key), listFiles()]).toEqual([undefined, []]);
});

test('the charts are those of the coordinator that has seen most', async () => {
  world.charts = [chartsWith(3), chartsWith(12)];
  expect((await (await record()).findCharts(OUTAGE))?.lines.meanMs).toHaveLength(12);
});

test('a record that is missing or damaged is fetched from another coordinator', async () => {
  world.state = { ...world.state, history: [{ page: 1, past: [{ ...OUTAGE, wasSent: true }] }] };
  world.records = [{ ...OUTAGE, links: [{ name: 'Logs', url: 'https://logs.example' }] }];
  await keepAt(0, await keepAt(0));
  expect(await start().find(OUTAGE.key)).toEqual(OUTAGE);
  for (const file of listFiles()) truncateSync(file, 30);
  const keeper = start();
  expect(await keeper.find(OUTAGE.key)).toBeUndefined();
  await keepAt(0, await keepAt(0, keeper));
  expect(await start().find(OUTAGE.key)).toEqual(OUTAGE);
});

test('an erasure that a coordinator has missed applies at once, and then reaches its files', async () => {
  await record();
  world.state = { ...world.state, erasures: [{ key: OUTAGE.key, atUnixMs: T0 + DAY_MS }] };
  const keeper = start();
  expect([(await keeper.find(OUTAGE.key))?.title, await keeper.findCharts(OUTAGE)]).toEqual([
    'shop fails GET /…',
    undefined,
  ]);
  await keepAt(2 * DAY_MS, keeper);
  const stored = listFiles().map((file) => gunzipSync(readFileSync(file)).toString());
  expect(stored.join()).toContain('erased');
  expect(stored.join()).not.toMatch(/jane|meanMs/);
});

test('the charts that release 2.0 has kept move into the records', async () => {
  const path = join(folder, 'performance', 'snapshots.gz');
  const snapshot = { id: `${OUTAGE.openedAtUnixMs} ${OUTAGE.key}`, performance: chartsWith(7) };
  mkdirSync(join(folder, 'performance'));
  writeFileSync(path, gzipSync(`{"kind":"muster-snapshots","format":1}\n${JSON.stringify(snapshot)}`));
  world.own = chartsWith(0);
  const keeper = await keepAt(9 * DAY_MS);
  world.state = { ...world.state, closed: [OUTAGE] };
  await keepAt(9 * DAY_MS, await keepAt(9 * DAY_MS, keeper));
  expect([existsSync(path), (await start().findCharts(OUTAGE))?.lines.meanMs.length]).toEqual([false, 7]);
});
