/** Worker thread of `npm run simulate -- claims`. */
import { parentPort } from 'node:worker_threads';
import type { SeedRun } from '../seeds-command.js';
import { simulateClaims } from './simulate-claims.js';

parentPort?.on('message', (run: SeedRun) => parentPort?.postMessage(simulateClaims(run)));
