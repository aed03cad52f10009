/**
 * What the agent, dd-trace and Sentry cost an Apollo server, for a request with 500 fields. All variants run at the same
 * time and get the same requests, so the machine's noise meets all. Each round has new processes.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { NotifyingCluster } from '@muster/test-cluster';
import { freePort, TestProcess, until } from '@muster/testing';
import { request } from 'undici';
import { machineConditions, packageVersion } from '../conditions.js';
import { withInstalled } from '../corpus/deploy/install.js';
import { PRELOAD } from '../corpus/deploy/instance.js';
import { cpuSecondsOf } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { FIXED_HEAP, variablesOfPeers } from './cost.js';

const APPLICATION = { name: 'graphql', source: 'benchmarks/applications/graphql', env: {} };
/** Each is compared with the first. The second shows the noise. */
const VARIANTS = [
  { name: 'bare', options: '' },
  { name: 'bare again', options: '' },
  { name: 'preload', options: PRELOAD },
  { name: 'dd-trace', options: '--require dd-trace/init' },
  { name: 'Sentry', options: '--require ./sentry.cjs' },
];
const QUERY = {
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ query: '{ products { id name cents stock price } }' }),
} as const;
const START_MS_MAX = 120_000;
const WARM_UP_REQUESTS = 3000;
const REQUESTS = 4000;
const CALLERS = 8;

export const graphqlCost = ({ rounds }: { readonly rounds: number }): Promise<BenchReport> =>
  withInstalled(APPLICATION, async (folder) => {
    await using cleanup = new AsyncDisposableStack();
    const cluster = cleanup.adopt(await NotifyingCluster.start({}), (started) => started.stop());
    const exporters = new Set<string>();
    const collector = createServer((from, to) => {
      const [path] = /\/(?:traces|envelope)\b/.exec(from.url ?? '') ?? [];
      if (path !== undefined) exporters.add(path);
      from.resume().on('end', () => to.end('{}'));
    });
    await once(collector.listen(0, '127.0.0.1'), 'listening');
    cleanup.defer(() => collector.close().closeAllConnections());
    const address = `127.0.0.1:${(collector.address() as AddressInfo).port}`;
    const env = {
      ...variablesOfPeers(`http://${address}`),
      SENTRY_DSN: `http://key@${address}/1`,
      MUSTER_CLUSTER_COORDINATORS: cluster.group.urls.join(),
      NODE_ENV: 'production',
    };
    const all: number[][] = [];
    while (all.length < rounds) {
      all.push(await playRound(folder, env));
      if (exporters.size < 2) throw new Error('One of the peers has exported no traces');
      exporters.clear();
      printLine(`graphql-cost: round ${all.length}: ${all.at(-1)?.map(Math.round).join(', ')} µs of CPU for a request`);
    }
    const importer = join(folder, 'package.json');
    const versions = {
      'dd-trace': packageVersion('dd-trace', importer),
      Sentry: packageVersion('@sentry/node', importer),
    };
    return { bench: 'graphql-cost', conditions: { ...machineConditions(), ...versions }, results: listRows(all) };
  });

/** Resolves with the microseconds of CPU that each variant takes for a request, in all its threads. */
async function playRound(cwd: string, variables: NodeJS.ProcessEnv): Promise<number[]> {
  await using cleanup = new AsyncDisposableStack();
  const servers: { readonly port: number; readonly pid: number }[] = [];
  for (const { name, options } of VARIANTS) {
    const port = await freePort();
    const env = { ...variables, PORT: String(port), NODE_OPTIONS: `${FIXED_HEAP} ${options}` };
    const server = cleanup.adopt(new TestProcess(process.execPath, ['server.cjs'], { cwd, env }), (started) =>
      started.kill(),
    );
    const isReady = async (): Promise<boolean> =>
      (await ask(port).catch(() => false)) && (name !== 'preload' || server.output.includes(' joined '));
    await until(`the variant '${name}' answers`, isReady, START_MS_MAX);
    servers.push({ port, pid: server.child.pid ?? 0 });
  }
  await load(servers, WARM_UP_REQUESTS);
  const before = servers.map(({ pid }) => cpuSecondsOf([pid]));
  await load(servers, REQUESTS);
  return servers.map(({ pid }, at) => (1e6 * (cpuSecondsOf([pid]) - (before[at] ?? 0))) / REQUESTS);
}

async function ask(port: number): Promise<boolean> {
  const { body } = await request(`http://127.0.0.1:${port}/graphql`, QUERY);
  return (await body.text()).startsWith('{"data":{"products":[');
}

async function load(servers: readonly { readonly port: number }[], count: number): Promise<void> {
  const call = async (): Promise<void> => {
    for (let sent = 0; sent < count; sent += CALLERS)
      for (const { port } of servers) if (!(await ask(port))) throw new Error('A server has answered without products');
  };
  await Promise.all(Array.from({ length: CALLERS }, call));
}

const listRows = (all: readonly (readonly number[])[]): BenchResult[] =>
  VARIANTS.map(({ name }, at) => ({
    case: name,
    metric: at === 0 ? 'CPU for each request' : 'more CPU for each request',
    unit: 'µs',
    ...spread(all.map((round) => (round[at] ?? 0) - (at === 0 ? 0 : (round[0] ?? 0)))),
  }));
