/** Plays a pair in a process with namespaces of its own. However it ends, its network, mounts and processes go with it. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { scratchFolder } from '@muster/test-cluster';
import { programIn, TestProcess } from '@muster/testing';
import type { Pair } from './pairs.js';
import type { PairOptions, runPair } from './run-pair.js';
import type { Message } from './score/messages.js';

type Played = Awaited<ReturnType<typeof runPair>>;

export interface Progress {
  readonly hasStarted?: true;
  readonly message?: Message;
  readonly played?: Played;
  readonly failure?: string;
}

const NAMESPACES = ['--net', '--ipc', '--pid', '--fork', '--mount-proc', '--kill-child'];
const PROGRAMS = ['ip', 'iptables', 'dnsmasq', 'nginx', 'pgbouncer', 'redis-server', 'squid', 'openssl'];

export function requireFleet(): void {
  const missing = PROGRAMS.filter((name) => programIn(name, process.env) === null);
  if (spawnSync('/usr/bin/python3', ['-c', 'import flask']).status !== 0) missing.push('python3-flask');
  if (spawnSync('unshare', [...NAMESPACES, 'true']).status !== 0) missing.push('root, to create namespaces');
  if (missing.length > 0) throw new Error(`The fleet needs ${missing.join(', ')}.`);
}

/** Rejects if the run does not count. */
export async function runIsolated({ name }: Pair, options: PairOptions): Promise<Played> {
  const { folder, signal, onMessage, exclusively } = options;
  await using cleanup = new AsyncDisposableStack();
  const home = cleanup.adopt(scratchFolder('pair'), (one) =>
    rmSync(one, { recursive: true, force: true, maxRetries: 5 }),
  );
  // The servers give up root.
  chmodSync(home, 0o755);
  const [started, result] = [Promise.withResolvers<void>(), Promise.withResolvers<Played>()];
  await exclusively(() => {
    signal.throwIfAborted();
    const command = [process.execPath, join(import.meta.dirname, 'isolated-main.js'), name, folder];
    const player = new TestProcess('unshare', [...NAMESPACES, ...command], {
      env: { ...process.env, TMPDIR: home },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      serialization: 'advanced',
    });
    cleanup.defer(() => player.kill());
    player.child.on('message', ({ hasStarted, message, played, failure }: Progress) => {
      if (hasStarted) started.resolve();
      if (message) onMessage(message);
      if (played) result.resolve(played);
      if (failure !== undefined) result.reject(new Error(failure));
    });
    once(player.child, 'close', { signal }).then(() => result.reject(new Error(player.report())), result.reject);
    return Promise.race([started.promise, result.promise]);
  });
  return await result.promise;
}
