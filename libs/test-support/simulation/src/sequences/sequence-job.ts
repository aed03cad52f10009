/** Worker thread of `npm run simulate -- sequences`. */
import { parentPort } from 'node:worker_threads';
import type { SeedRun } from '../seeds-command.js';
import { simulateSequence } from './simulate-sequence.js';

parentPort?.on('message', (run: SeedRun) => parentPort?.postMessage(simulateSequence(run)));
