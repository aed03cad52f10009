/** Worker thread of `npm run simulate -- twin`. */
import { parentPort } from 'node:worker_threads';
import type { SeedRun } from '../seeds-command.js';
import { simulateTwin } from './simulate-twin.js';

parentPort?.on('message', (run: SeedRun) => parentPort?.postMessage(simulateTwin(run)));
