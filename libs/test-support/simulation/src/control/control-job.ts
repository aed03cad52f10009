/** Worker thread of `npm run simulate -- control`. */
import { parentPort } from 'node:worker_threads';
import { type ControlRun, simulateControl } from './simulate-control.js';

parentPort?.on(
  'message',
  (run: ControlRun) => void simulateControl(run).then((result) => parentPort?.postMessage(result)),
);
