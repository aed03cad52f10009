/** A real gateway as a process of its own, compiled before, that follows the given coordinators. */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { launch } from '@muster/testing';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const READY_MS_MAX = 60_000;

export interface RunningGateway {
  readonly url: string;
  readonly process: ChildProcess;
  close(): Promise<void>;
}

/** `build`: the folder of another build, such as a past release. */
export async function runGateway(
  coordinators: readonly string[],
  port: number,
  env: Readonly<Record<string, string>> = {},
  build = ROOT,
): Promise<RunningGateway> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-page-'));
  const child = launch(process.execPath, [join(build, 'apps', 'gateway', 'dist', 'main.js')], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: {
      PATH: process.env['PATH'],
      MUSTER_NODE_ID: 'gateway-1',
      MUSTER_NODE_DATA_DIR: folder,
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: String(port),
      MUSTER_LOG_LEVEL: 'error',
      MUSTER_BUS_URL: `embedded:${join(folder, 'nobody.sock')}`,
      MUSTER_CLUSTER_COORDINATORS: coordinators.join(','),
      ...env,
    },
  });
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const url = `http://127.0.0.1:${port}`;
  const close = async (): Promise<void> => {
    child.kill('SIGKILL');
    await ended;
    rmSync(folder, { recursive: true, force: true });
  };
  for (const endMs = performance.now() + READY_MS_MAX; ;) {
    const answer = await fetch(`${url}/cluster/members`).catch(() => null);
    if (answer?.status === 200 || answer?.status === 401) return { url, process: child, close };
    if (child.exitCode !== null || performance.now() > endMs) {
      await close();
      throw new Error(`the gateway did not come up on ${url}; it ended with ${child.exitCode}`);
    }
    await new Promise((wake) => setTimeout(wake, 50));
  }
}
