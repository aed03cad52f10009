/** Starts the agent's thread so that it takes nothing from the application's setup, and adds nothing to its output. */
import { Worker } from 'node:worker_threads';
import { markOwn } from '@muster/net';
import type { EngineSetup } from './messages.js';
import { requirePermissions } from './permissions.js';
import type { ExitJob, RunJob } from './send-exit.js';
import { IS_PROGRAM_TEXT, WORKER_PROGRAM } from './worker-program.js';

/** Far more than an engine uses (about 5 MB); a leak in it ends the worker and not the service. */
const RESOURCE_LIMITS = { maxOldGenerationSizeMb: 32, maxYoungGenerationSizeMb: 2, stackSizeMb: 1 };
/** The options that decide how coordinators are reached. Others would run preloads and loaders a second time. */
const NETWORK_OPTION =
  /(?<!\S)--(?:dns-result-order[= ]\w+|no-network-family-autoselection|tls-m(?:in|ax)-v1\.\d)(?!\S)/g;

export function startWorker(workerData: EngineSetup | ExitJob | RunJob): Worker {
  requirePermissions();
  const NODE_OPTIONS = process.env['NODE_OPTIONS']?.match(NETWORK_OPTION)?.join(' ') ?? '';
  const worker = new Worker(WORKER_PROGRAM, {
    eval: IS_PROGRAM_TEXT,
    workerData,
    name: 'muster-agent',
    execArgv: [],
    // The thread would otherwise add a file of its own to the application's coverage.
    env: { ...process.env, NODE_OPTIONS, NODE_V8_COVERAGE: '' },
    // Otherwise Node pipes these to the streams of the process, with listeners on them.
    stdout: true,
    stderr: true,
    resourceLimits: RESOURCE_LIMITS,
  });
  return markOwn(worker);
}
