/** Reports what apps/dashboard measures of the web page in a real browser, with fake members. */
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ROOT } from '@muster/test-cluster';
import { launch } from '@muster/testing';
import { z } from 'zod';
import { machineConditions } from './conditions.js';
import { type BenchReport, spread } from './report.js';

export interface PageOptions {
  readonly members: number;
  readonly seconds: number;
}

const measuredSchema = z.array(
  z.object({ case: z.string(), metric: z.string(), unit: z.string(), samples: z.array(z.number()).nonempty() }),
);

export async function page({ members, seconds }: PageOptions): Promise<BenchReport> {
  const conditions = { ...machineConditions(), members, seconds };
  const program = join(ROOT, 'apps', 'dashboard', 'testing', 'measure.ts');
  const args = [program, '--members', String(members), '--seconds', String(seconds)];
  const child = launch(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const [said, [code]] = await Promise.all([text(child.stdout), once(child, 'exit') as Promise<[number | null]>]);
  if (code !== 0) throw new Error(`the page could not be measured: ${program} ended with ${code}`);
  const results = measuredSchema
    .parse(JSON.parse(said))
    .map(({ samples, ...row }) =>
      samples.length === 1 ? { ...row, n: 1, value: samples[0]! } : { ...row, ...spread(samples) },
    );
  return { bench: 'page', conditions, results };
}
