/** Downloads and uploads gigabytes through the gateway, whose memory must not grow. Compared with HAProxy and nginx. */
import { rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { scratchFolder, TestCluster } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { memoryOf, processTree } from '../processes.js';
import { printLine } from '../progress.js';
import type { BenchReport, BenchResult } from '../report.js';
import { hostOf } from './backends.js';
import { PEERS } from './peers.js';

/** Interval between memory samples. */
const POLL_MS = 200;
const BLOCK = Buffer.alloc(256 * 1024);
/** A warm-up keeps first-use allocations from counting as growth. */
const WARM_BYTES = 100e6;

interface Way {
  readonly name: string;
  /** Resolves with the bytes that arrived. */
  readonly carry: (url: string, bytes: number) => Promise<number>;
}
const WAYS: readonly Way[] = [
  { name: 'download', carry: download },
  { name: 'upload', carry: upload },
];

export interface StreamOptions {
  readonly gigabytes: number;
  /** HAProxy and nginx too. */
  readonly peers: boolean;
}

export async function stream({ gigabytes, peers }: StreamOptions): Promise<BenchReport> {
  const conditions = machineConditions();
  const results: BenchResult[] = [];
  const bytes = gigabytes * 1e9;
  const cluster = await TestCluster.start({ isApart: false, env: {} });
  const folder = scratchFolder('stream');
  const run = async (name: string, url: string, pid: number): Promise<void> => {
    for (const way of WAYS) {
      const rows = await carried(`${name}, ${way.name}`, way, { url, bytes, pid });
      results.push(...rows);
      printLine(
        `gateway-stream: ${name}, ${way.name}: ${rows.map((row) => `${row.metric} ${row.value?.toFixed(0)} ${row.unit}`).join(', ')}`,
      );
    }
  };
  try {
    await cluster.join({ nodeId: 'consumer', service: 'consumer', intervalMs: 1000, linkSlot: null });
    // The built-in route limits the size of a body.
    const routesFile = join(folder, 'routes.yaml');
    writeFileSync(
      routesFile,
      JSON.stringify({ routes: [{ prefix: '/logs', path: '/logs', service: 'consumer', allow: 'anyone' }] }),
    );
    const gateway = await cluster.startGateway({
      nodeId: 'gateway-2',
      env: { MUSTER_GATEWAY_ROUTES_FILE: routesFile },
    });
    await run('our gateway', `${gateway.url}/logs`, gateway.service.pid);
    for (const peer of peers ? PEERS : []) {
      const version = peer.version();
      if (version === null) continue;
      const running = await peer.start([await hostOf(cluster, 'consumer')]);
      try {
        await run(`${peer.name} ${version}`, `${running.url}/logs`, running.pid);
      } finally {
        await running.stop();
      }
    }
  } finally {
    await cluster.stop();
    rmSync(folder, { recursive: true });
  }
  return { bench: 'gateway-stream', conditions: { ...conditions, body: `${gigabytes} GB in one request` }, results };
}

async function carried(
  case_: string,
  { carry }: Way,
  { url, bytes, pid }: { readonly url: string; readonly bytes: number; readonly pid: number },
): Promise<BenchResult[]> {
  await carry(url, WARM_BYTES);
  const memory = (): number => processTree(pid).reduce((sum, one) => sum + memoryOf(one).rssBytes, 0) / 2 ** 20;
  const before = memory();
  const polls = [before];
  const poll = setInterval(() => polls.push(memory()), POLL_MS);
  const startedMs = performance.now();
  const arrived = await carry(url, bytes).finally(() => clearInterval(poll));
  if (arrived !== bytes) throw new Error(`${case_}: ${arrived} bytes came of ${bytes}`);
  const seconds = (performance.now() - startedMs) / 1000;
  const half = Math.floor(polls.length / 2);
  return [
    { case: case_, metric: 'memory before', unit: 'MiB', n: 1, value: before },
    {
      case: case_,
      metric: 'most in the first half',
      unit: 'MiB',
      n: half,
      value: Math.max(...polls.slice(0, half + 1)),
    },
    {
      case: case_,
      metric: 'most in the second half',
      unit: 'MiB',
      n: polls.length - half,
      value: Math.max(...polls.slice(half)),
    },
    { case: case_, metric: 'speed', unit: 'MB/s', n: 1, value: bytes / 1e6 / seconds },
  ];
}

function download(url: string, bytes: number): Promise<number> {
  return new Promise((resolve, reject) => {
    request(`${url}?bytes=${bytes}`, { agent: false }, (answer) => {
      let arrived = 0;
      answer.on('data', (chunk: Buffer) => (arrived += chunk.length));
      answer.on('end', () => resolve(arrived)).on('error', reject);
    })
      .on('error', reject)
      .end();
  });
}

/** Returns the bytes that the backend received. */
async function upload(url: string, bytes: number): Promise<number> {
  const outgoing = request(url, { method: 'POST', agent: false, headers: { 'content-length': bytes } });
  const reportedBytes = new Promise<number>((resolve, reject) => {
    outgoing.on('error', reject).on('response', (answer) => {
      let text = '';
      answer.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      answer.on('error', reject).on('end', () => {
        const { received } = JSON.parse(text) as { readonly received?: number };
        if (received === undefined) reject(new Error(`status ${answer.statusCode}: ${text}`));
        else resolve(received);
      });
    });
  });
  const [arrived] = await Promise.all([
    reportedBytes,
    pipeline(Readable.from(blocks(bytes), { objectMode: false }), outgoing),
  ]);
  return arrived;
}

function* blocks(bytes: number): Generator<Buffer> {
  for (let left = bytes; left > 0; left -= BLOCK.length) yield left < BLOCK.length ? BLOCK.subarray(0, left) : BLOCK;
}
