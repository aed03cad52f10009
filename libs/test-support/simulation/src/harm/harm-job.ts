/** Worker thread of `npm run simulate -- harm`. */
import { parentPort } from 'node:worker_threads';
import type { SeedRun } from '../seeds-command.js';
import { simulateHarm } from './simulate-harm.js';

parentPort?.on('message', (run: SeedRun) => parentPort?.postMessage(simulateHarm(run)));
