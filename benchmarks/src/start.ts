/** Time until `npm start` has every member HEALTHY at the gateway, and total memory, with and without the bundle. */
import { machineConditions } from './conditions.js';
import { LocalCluster } from './local-cluster.js';
import { memoryOf, processTree } from './processes.js';
import { programOf } from '@muster/test-cluster';
import { tell } from './progress.js';
import { type BenchReport, spread } from './report.js';

/** Three coordinators, two producers or more, consumer, gateway: fewer would be a cluster still forming. */
const MEMBERS_MIN = 7;

interface Sample {
  readonly seconds: number;
  readonly rssBytes: number;
  readonly pssBytes: number;
  readonly processes: number;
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
    return {
      seconds,
      members,
      processes: memory.length,
      rssBytes: memory.reduce((sum, one) => sum + one.rssBytes, 0),
      pssBytes: memory.reduce((sum, one) => sum + one.pssBytes, 0),
    };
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
      tell(`start: run ${run + 1} of ${options.runs}, ${name}: all HEALTHY after ${sample.seconds.toFixed(1)} s`);
    }
  const [first] = ways[0]!.samples;
  return {
    bench: 'start',
    conditions: {
      ...conditions,
      state: 'installed and built, empty data directory',
      members: first!.members,
      processes: first!.processes,
    },
    results: ways.flatMap(({ name, samples }) => resultsOf(name, samples)),
  };
}

function resultsOf(name: string, samples: readonly Sample[]): BenchReport['results'] {
  const row = (metric: string, unit: string, pick: (sample: Sample) => number) => ({
    case: name,
    metric,
    unit,
    ...spread(samples.map(pick)),
  });
  return [
    row('until all HEALTHY', 's', (sample) => sample.seconds),
    row('memory, resident (shared pages counted in each)', 'MiB', (sample) => sample.rssBytes / 2 ** 20),
    row('memory, proportional', 'MiB', (sample) => sample.pssBytes / 2 ** 20),
  ];
}
