/** Worker thread of `npm run simulate -- group`. */
import { parentPort } from 'node:worker_threads';
import { type GroupRun, simulateGroup } from './simulate-group.js';

parentPort?.on('message', (run: GroupRun) => void simulateGroup(run).then((result) => parentPort?.postMessage(result)));
