/** The process of `runIsolated`. Its arguments are a pair and the folder of its application. */
import { execFileSync } from 'node:child_process';
import { messageOf } from '@muster/base';
import { furnish } from '@muster/test-cluster';
import { pairsNamed } from './pairs.js';
import type { Progress } from './run-isolated.js';
import { runPair } from './run-pair.js';

const [name = '', folder = ''] = process.argv.slice(2);
const send = (progress: Progress): void => void process.send?.(progress);

if (process.pid !== 1 || !process.connected) throw new Error('Only runIsolated may start this program.');
furnish();
// Squid's shared memory has fixed names.
execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', '/dev/shm']);
await runPair(pairsNamed([name])[0]!, {
  folder,
  signal: new AbortController().signal,
  onMessage: (message) => send({ message }),
  exclusively: (start) => start().finally(() => send({ hasStarted: true })),
}).then(
  (played) => send({ played }),
  (error: unknown) => send({ failure: messageOf(error) }),
);
