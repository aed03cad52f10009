/** What spans cost the packaged `muster run`: CPU time and memory at two rates, beside a wrapper without `--spans`. */
import { rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { scratchFolder, Service } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { packagedIn } from './packaged.js';
import { machineConditions } from '../conditions.js';
import { LocalCluster } from '../local-cluster.js';
import { coresOf } from './cost.js';
import { memoryOf } from '../processes.js';
import type { BenchReport, BenchResult } from '../report.js';
import { Exporter, type Transport } from './span-exporter.js';

interface Load {
  readonly transport: Transport;
  readonly spansPerS: number;
}

interface Wrapper {
  readonly load: Load | null;
  readonly process: Service;
  readonly url: string;
}

const LOADS: readonly (Load | null)[] = [
  null,
  { transport: 'HTTP', spansPerS: 1000 },
  { transport: 'gRPC', spansPerS: 1000 },
  { transport: 'HTTP', spansPerS: 10_000 },
];
const CLUSTER_MEMBERS = 7;
const WARM_UP_MS = 10_000;
const SAMPLE_MS = 250;
const MIB = 1024 * 1024;
const SERVER = `require('node:http').createServer((_, answer) => answer.end()).listen(+process.argv[1], '127.0.0.1')`;

export async function spans({ seconds }: { readonly seconds: number }): Promise<BenchReport> {
  const folder = scratchFolder('spans');
  const muster = await packagedIn(folder);
  const cluster = LocalCluster.start({ portOffset: 23_000, arguments: ['--rate', '0'] });
  const wrappers: Wrapper[] = [];
  try {
    const members = await cluster.allHealthy(CLUSTER_MEMBERS);
    const coordinators = (await cluster.processes()).filter(({ role }) => role === 'coordinator');
    const urls = coordinators.flatMap(({ httpUrl }) => httpUrl ?? []).join();
    for (const [index, load] of LOADS.entries())
      wrappers.push(await startWrapper(muster, urls, `orders-${index}`, load));
    await cluster.allHealthy(members + wrappers.length).catch((error: unknown) => {
      throw new Error(wrappers.map(({ process }) => process.report()).join('\n'), { cause: error });
    });
    const conditions = { ...machineConditions(), spans: 'protobuf, 512 in an export; 2% of the requests fail' };
    const results = (await Promise.all(wrappers.map((wrapper) => measure(wrapper, seconds)))).flat();
    return { bench: 'spans', conditions: { ...conditions, 'load at the end': loadavg()[0]!.toFixed(2) }, results };
  } finally {
    await Promise.all(wrappers.map(({ process }) => process.stop()));
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function startWrapper(muster: string, urls: string, name: string, load: Load | null): Promise<Wrapper> {
  const [port, spansPort] = [String(await freePort()), String(await freePort())];
  const flags = ['--service', name, '--port', port, '--check', '/health', '--coordinator', urls];
  if (load !== null) flags.push('--spans', '--spans-port', spansPort);
  const args = [muster, 'run', ...flags, '--', process.execPath, '--eval', SERVER, port];
  return { load, process: Service.start(name, args, {}), url: `http://127.0.0.1:${spansPort}` };
}

async function measure({ load, process, url }: Wrapper, seconds: number): Promise<BenchResult[]> {
  const exporter = load === null ? null : new Exporter(url, load.transport, load.spansPerS);
  await pause(WARM_UP_MS);
  const takenBefore = exporter?.spans.taken ?? 0;
  const samplesMib: number[] = [];
  const sampler = setInterval(() => samplesMib.push(memoryOf(process.pid).rssBytes / MIB), SAMPLE_MS);
  const [cores = 0] = await coresOf([process], seconds).finally(() => {
    clearInterval(sampler);
    exporter?.stop();
  });
  const half = samplesMib.length / 2;
  const row = { case: load === null ? 'without --spans' : `${load.spansPerS} spans/s by ${load.transport}`, n: 1 };
  const rows = [
    { ...row, metric: 'CPU', unit: '% of a core', value: 100 * cores },
    { ...row, metric: 'highest RSS, first half', unit: 'MiB', value: Math.max(...samplesMib.slice(0, half)) },
    { ...row, metric: 'highest RSS, second half', unit: 'MiB', value: Math.max(...samplesMib.slice(half)) },
  ];
  if (exporter === null) return rows;
  return [
    ...rows,
    { ...row, metric: 'taken', unit: 'spans/s', value: (exporter.spans.taken - takenBefore) / seconds },
    { ...row, metric: 'refused', unit: 'spans', value: exporter.spans.refused },
  ];
}
