/** `muster server` with a stored day of 30 busy services: memory, disk, and how soon the largest is on the screen. */
import { execFile } from 'node:child_process';
import { globSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { deflateRawSync, gzipSync, inflateRawSync } from 'node:zlib';
import { PerformanceHistory, TimeSeries } from '@muster/charts';
import { noTotals } from '@muster/reports';
import { ROOT, TestServer } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { memoryOf, processTree } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { memberOf, TARGETS } from '../shop/generated-inputs.js';
import { memoryRows } from '../start.js';
import { TimedMember } from './timed-member.js';

const SERVICES = 30;
const LIVE_MS = 180_000;
const routeCountOf = (service: number): number => (service === 0 ? 200 : 50);
const upTo = (max: number): number => Math.ceil(max * Math.random());

/** Random figures, which compress badly. */
function addWork(history: PerformanceHistory, at: number, spanMs: number, nowUnixMs: number): void {
  for (const name of [
    ...Array.from({ length: routeCountOf(at) }, (_, route) => `GET /route-${route}/:id`),
    ...TARGETS,
  ]) {
    const isTarget = TARGETS.includes(name);
    const counts = Array.from({ length: 18 }, (_, bucket) => (bucket < 8 ? 0 : upTo(spanMs / 5000)));
    const n = counts.reduce((a, b) => a + b);
    const uses = TARGETS.slice(0, 2).map((to) => ({ to, n: upTo(4 * n), ms: 1, poolMs: 0, waitMs: upTo(12 * n) }));
    const totals = {
      ...noTotals(),
      n,
      ms: 25 * n + upTo(n),
      busyMs: upTo(n),
      spanMs,
      counts,
      uses: isTarget ? undefined : uses,
    };
    // One report in five has refusals.
    const refused = isTarget || upTo(5) > 1 ? 0 : upTo(n / 10);
    history.take(
      { name, isTarget, totals, failed: 0, redirected: 0, refused, untimed: 0 },
      memberOf(at, SERVICES),
      nowUnixMs,
    );
  }
}

function writeDay(folder: string): void {
  const series = new TimeSeries({
    compress: (text) => deflateRawSync(text),
    decompress: (bytes) => inflateRawSync(bytes).toString(),
  });
  const [history, endUnixMs] = [new PerformanceHistory(series), Date.now()];
  for (let ageMs = 86_400_000; ageMs > 0; ageMs -= 15_000) {
    const spanMs = ageMs >= 7_800_000 ? 600_000 : 60_000;
    if (ageMs % spanMs === 0) for (let at = 0; at < SERVICES; at++) addWork(history, at, spanMs, endUnixMs - ageMs);
    history.tick(endUnixMs - ageMs);
  }
  mkdirSync(folder, { recursive: true });
  for (const atUnixMs of series.changed) {
    const slots = series
      .block(atUnixMs)
      .map((slot) => ({ ...slot, bytes: Buffer.from(slot.bytes).toString('base64') }));
    const lines = [{ kind: 'muster-performance', format: 1 }, ...slots].map((one) => JSON.stringify(one));
    writeFileSync(join(folder, `${atUnixMs}.gz`), gzipSync(lines.join('\n'), { level: 1 }));
  }
}

/** Two members of each service, by HTTP. */
function beatTo({ port }: TestServer): Disposable {
  const members = Array.from({ length: 2 * SERVICES }, (_, at) => {
    const member = { ...memberOf(at, SERVICES), incarnation: 1, httpUrl: null, probeUrl: null };
    return new TimedMember(member, routeCountOf(at % SERVICES), 'postgres://db:5432');
  });
  let second = 0;
  return setInterval(() => {
    const beats = members.map((one) => ({ ...one.beat(second, 10 + upTo(20), 2), sentUnixMs: Date.now() }));
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(beats) };
    second += 1;
    void fetch(`http://127.0.0.1:${port + 1}/cluster/beats`, options).then((answer) => answer.text(), String);
  }, 1000);
}

export async function fullDay(): Promise<BenchReport> {
  const conditions = machineConditions();
  await using cleanup = new AsyncDisposableStack();
  const server = cleanup.adopt(await TestServer.plan(), (one) => one.close());
  await (await server.start({})).stop();
  writeDay(join(dirname(globSync(join(server.home, '**/raft.sqlite'))[0]!), 'performance'));
  const { pid } = await server.start({});
  cleanup.use(beatTo(server));
  await server.answers('/cluster/services', 'service-29');
  printLine(`full-day: the page is at ${server.url}`);
  await sleep(LIVE_MS);
  const results: BenchResult[] = [];
  for (const minutes of [15, 1440]) {
    const args = [
      join(ROOT, 'apps/dashboard/testing/time-to-text.ts'),
      `${server.url}/ui/services/service-0?minutes=${minutes}`,
      'Show all 200',
    ];
    const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: LIVE_MS });
    results.push({
      case: `200 routes, ${minutes} min`,
      metric: 'on the screen',
      unit: 'ms',
      ...spread(JSON.parse(stdout) as number[]),
    });
  }
  const bytes = globSync(join(server.home, '**')).reduce(
    (sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
  results.push(...memoryRows('server', [processTree(pid).map(memoryOf)]), {
    case: 'server',
    metric: 'disk',
    unit: 'MB',
    n: 1,
    value: bytes / 1e6,
  });
  return { bench: 'full-day', conditions, results };
}
