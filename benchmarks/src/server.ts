/** Memory of `muster server` at rest. */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { scratchFolder, Service, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { machineConditions } from './conditions.js';
import { memoryOf, processTree } from './processes.js';
import { printLine } from './progress.js';
import type { BenchReport } from './report.js';
import { memoryRows } from './start.js';

/** The first start also bundles the services. */
const START_MS_MAX = 600_000;

export async function server({ settle }: { readonly settle: number }): Promise<BenchReport> {
  const conditions = { ...machineConditions(), 'seconds to settle': settle };
  const folder = scratchFolder('server');
  const args = ['tools/run.cjs', 'server', '--data', folder, '--port', String(await freePort())];
  const running = Service.start('server', args, {});
  const isReady = (): boolean => running.output.includes('Muster is ready');
  try {
    await until('the server', START_MS_MAX, () => Promise.resolve(isReady() || running.hasEnded || undefined));
    if (isReady()) {
      printLine(`server: ready; measuring after ${settle} s`);
      await sleep(settle * 1000);
    }
    if (running.hasEnded) throw new Error(`the server has ended: ${running.report()}`);
    return { bench: 'server', conditions, results: memoryRows('server', [processTree(running.pid).map(memoryOf)]) };
  } finally {
    await running.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}
