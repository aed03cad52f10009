import { once } from 'node:events';
import { join } from 'node:path';
import { ROOT } from '@muster/test-cluster';
import { launch } from '@muster/testing';
import type { FloodRates } from './flood-main.js';
import { WAIT_MS_MAX } from './stage.js';

const FLOOD_PROGRAM = join(ROOT, 'benchmarks', 'dist', 'overload', 'flood-main.js');

/** Asks for the status ten times as often as the server can answer. Resolves with the function that ends the flood. */
export async function flood(url: string, token?: string): Promise<() => Promise<FloodRates>> {
  const args = [FLOOD_PROGRAM, `${url}/cluster/status`, '10', ...(token === undefined ? [] : [token])];
  const child = launch(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  const message = (): Promise<unknown[]> => once(child, 'message', { signal: AbortSignal.timeout(WAIT_MS_MAX) });
  await message();
  return async () => {
    child.send('report');
    const [rates] = await message().finally(() => child.kill('SIGKILL'));
    return rates as FloodRates;
  };
}
