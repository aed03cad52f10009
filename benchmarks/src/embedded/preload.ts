/** How much the preload of the package `muster-agent` delays the start of a server. The cases take turns. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CoordinatorGroup, Service, until } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { type BenchReport, spread } from '../report.js';
import { draftPackage } from './agent-idle.js';

const START_MS_MAX = 30_000;
/** `performance.now()` counts from the start of the process. */
const SERVER = `const http = require('node:http');
const server = http.createServer((_, response) => response.end()).listen(0, '127.0.0.1', () =>
  http.get({ host: '127.0.0.1', port: server.address().port }, () =>
    console.log('answered ' + [performance.now(), (process.cpuUsage().user + process.cpuUsage().system) / 1000])));`;

export async function preload({ runs }: { readonly runs: number }): Promise<BenchReport> {
  const conditions = machineConditions();
  const folder = await draftPackage();
  const file = join(folder, 'server.cjs');
  writeFileSync(file, SERVER);
  const cases = Object.entries({
    'bare server': [],
    '--require': ['--require', join(folder, 'register.cjs')],
    '--import': ['--import', join(folder, 'register.mjs')],
  }).map(([name, options]) => ({ name, options, samples: [] as number[][] }));
  const group = await CoordinatorGroup.start({ count: 1, isApart: false });
  try {
    for (let run = 0; run < runs; run++)
      for (const { options, samples } of cases) samples.push(await firstAnswerMs(options, file, group.urls.join()));
  } finally {
    await group.stop();
    rmSync(folder, { recursive: true, force: true });
  }
  const results = ['start to first answer', 'CPU time until then'].flatMap((metric, at) =>
    cases.map(({ name, samples }) => ({
      case: name,
      metric,
      unit: 'ms',
      ...spread(samples.map((sample) => sample[at]!)),
    })),
  );
  return { bench: 'preload', conditions, results };
}

/** Elapsed time and CPU time. A run with the preload counts only if it joins. */
async function firstAnswerMs(options: readonly string[], file: string, url: string): Promise<number[]> {
  const server = Service.run('server', process.execPath, [...options, file], { MUSTER_URL: url });
  const isReady = (): boolean => options.length === 0 || server.output.includes(' joined ');
  const answered = (): Promise<string | undefined> =>
    Promise.resolve(isReady() ? /answered (\S+)\n/.exec(server.output)?.[1] : undefined);
  try {
    return (await until('the first answer', START_MS_MAX, answered)).split(',').map(Number);
  } finally {
    await server.stop();
  }
}
