/**
 * What the agent of the package `muster-agent` costs an idle HTTP server, with lanes to three coordinators. Beside it,
 * at the same time: the bare server, and the least that can answer probes while the main loop is frozen, which is a
 * worker thread with an open port.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { CoordinatorGroup, ROOT, Service } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { memoryOf } from '../processes.js';
import type { BenchReport, BenchResult } from '../report.js';

/** V8 releases start-up memory within this time. */
const SETTLE_SECONDS = 30;

/** With a young generation as small as the agent's. */
const thread = (code: string): string =>
  `new (require('node:worker_threads').Worker)(${JSON.stringify(code)}, { eval: true, resourceLimits: { maxYoungGenerationSizeMb: 2 } })`;

function casesFor(coordinators: readonly string[]): Readonly<Record<string, string>> {
  const agent = (worker: boolean): string =>
    `new (require('./index.cjs').Agent)({ httpUrl, ...${JSON.stringify({ service: 'idle', coordinators, worker })} }).start()`;
  return {
    'bare server': '',
    'with an empty worker thread': thread('setInterval(() => {}, 1e9)'),
    'with a worker thread that only listens': thread("require('node:net').createServer().listen(0, '127.0.0.1')"),
    'with the agent': agent(true),
    'with the agent, worker: false': agent(false),
  };
}

const serverWith = (code: string): string => `
const server = require('node:http').createServer((_, response) => response.end()).listen(0, '127.0.0.1', () => {
  const httpUrl = 'http://127.0.0.1:' + server.address().port;
  ${code}
});`;

export async function agentIdle({ seconds }: { readonly seconds: number }): Promise<BenchReport> {
  const conditions = { ...machineConditions(), measured: `for ${seconds} s, from ${SETTLE_SECONDS} s after the start` };
  const folder = await draftPackage();
  const group = await CoordinatorGroup.start({ count: 3, isApart: false });
  const servers = Object.entries(casesFor(group.seats.map(({ url }) => url))).map(([name, code], at) => {
    const file = join(folder, `server-${at}.cjs`);
    writeFileSync(file, serverWith(code));
    return Service.start(name, [file], {});
  });
  try {
    await pause(SETTLE_SECONDS * 1000);
    const troubled = servers.find((server) => !server.isRunning || server.output.includes('cannot be delivered'));
    if (troubled !== undefined) throw new Error(`${troubled.name}: ${troubled.output}`);
    const [bare = [], ...others] = await Promise.all(servers.map((server) => measure(server, seconds)));
    const added = others.flatMap((rows) =>
      rows.map((row, at) => ({ ...row, metric: `added ${row.metric}`, value: row.value! - bare[at]!.value! })),
    );
    return { bench: 'agent-idle', conditions, results: [...bare, ...added] };
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
    await group.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Inside the checkout, where its dependencies are found. */
export async function draftPackage(): Promise<string> {
  const { draftAgent } = (await import(pathToFileURL(join(ROOT, 'tools', 'release', 'draft-agent.mjs')).href)) as {
    draftAgent: (root: string, folder: string, version: string) => Promise<string>;
  };
  mkdirSync(join(ROOT, 'dist'), { recursive: true });
  return draftAgent(ROOT, mkdtempSync(join(ROOT, 'dist', 'agent-idle-')), '0.0.0');
}

async function measure({ name, pid }: Service, seconds: number): Promise<BenchResult[]> {
  const beforeNs = runTimeNs(pid);
  await pause(seconds * 1000);
  return [
    { case: name, metric: 'CPU', unit: '% of a core', n: 1, value: (runTimeNs(pid) - beforeNs) / seconds / 1e7 },
    { case: name, metric: 'memory, resident', unit: 'MB', n: 1, value: memoryOf(pid).rssBytes / 1e6 },
    { case: name, metric: 'memory, allocated', unit: 'MB', n: 1, value: memoryOf(pid).anonymousBytes / 1e6 },
  ];
}

/** CPU time of all threads, from the scheduler: /proc/PID/stat is too coarse for an idle process. */
const runTimeNs = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`)
    .map((task) => Number.parseInt(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8'), 10))
    .reduce((sum, one) => sum + one, 0);
