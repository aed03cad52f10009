/** Time until `npm start` has every member HEALTHY at the gateway, and total memory, with and without the bundle. */
import { machineConditions } from './conditions.js';
import { LocalCluster } from './local-cluster.js';
import { memoryOf, processTree } from './processes.js';
import { programOf, Service, until } from '@muster/test-cluster';
import { printLine } from './progress.js';
import { type BenchReport, spread } from './report.js';

/** Three coordinators, two producers or more, consumer, gateway: fewer would be a cluster still forming. */
const MEMBERS_MIN = 7;

type Memory = ReturnType<typeof memoryOf>;

interface Sample {
  readonly seconds: number;
  readonly memory: readonly Memory[];
  readonly members: number;
}

/** What to start; null for what `npm start` does. */
const WAYS: Readonly<Record<string, string | null>> = { 'npm start': null, 'compiled files': programOf('cli') };

async function onceThrough(program: string | null): Promise<Sample> {
  const startedMs = performance.now();
  const cluster = LocalCluster.start({ portOffset: 21_000, ...(program === null ? {} : { program }) });
  try {
    const members = await cluster.allHealthy(MEMBERS_MIN);
    const seconds = (performance.now() - startedMs) / 1000;
    const memory = processTree(cluster.pid).map(memoryOf);
    return { seconds, members, memory };
  } finally {
    await cluster.stop();
  }
}

export async function start(options: { runs: number }): Promise<BenchReport> {
  const conditions = machineConditions();
  const ways = Object.entries(WAYS).map(([name, program]) => ({ name, program, samples: [] as Sample[] }));
  // The first start after a change also bundles the services and prepares the database.
  await onceThrough(null);
  for (let run = 0; run < options.runs; run++)
    for (const { name, program, samples } of ways) {
      const sample = await onceThrough(program);
      samples.push(sample);
      printLine(`start: run ${run + 1} of ${options.runs}, ${name}: all HEALTHY after ${sample.seconds.toFixed(1)} s`);
    }
  const [first] = ways[0]!.samples;
  return {
    bench: 'start',
    conditions: {
      ...conditions,
      state: 'installed and built, empty data directory',
      members: first!.members,
      processes: first!.memory.length,
    },
    results: [
      ...ways.flatMap(({ name, samples }) => [
        { case: name, metric: 'until all HEALTHY', unit: 's', ...spread(samples.map(({ seconds }) => seconds)) },
        ...memoryRows(
          name,
          samples.map(({ memory }) => memory),
        ),
      ]),
      ...memoryRows('as many empty Node servers', [await emptyServers(first!)]),
    ],
  };
}

/** What Node itself takes: an HTTP server for each process, and an idle worker thread for each member. */
async function emptyServers({ memory, members }: Sample): Promise<Memory[]> {
  const ready = "console.log('ready'); setInterval(() => {}, 1e9)";
  const servers = memory.map((_, at) => {
    const then = at < members ? `new (require('node:worker_threads').Worker)("${ready}", { eval: true })` : ready;
    const code = `require('node:http').createServer().listen(0, '127.0.0.1', () => { ${then} })`;
    return Service.start('empty server', ['--eval', code], {});
  });
  try {
    await until(
      'the empty servers',
      30_000,
      async () => servers.every(({ output }) => output.includes('ready')) || undefined,
    );
    return servers.map(({ pid }) => memoryOf(pid));
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
}

export function memoryRows(name: string, runs: readonly (readonly Memory[])[]): BenchReport['results'] {
  const row = (metric: string, kind: keyof Memory) => ({
    case: name,
    metric,
    unit: 'MiB',
    ...spread(runs.map((run) => run.reduce((sum, one) => sum + one[kind], 0) / 2 ** 20)),
  });
  return [
    row('memory, resident (shared pages counted in each)', 'rssBytes'),
    row('memory, proportional', 'pssBytes'),
    row('memory, allocated', 'anonymousBytes'),
  ];
}
