/** Faults that last through an upgrade. Past releases play them too, so this file uses only what their worlds have. */
import { AnsweringWorld, type Rates } from './answering-world.js';
import { PipelineWorld } from './pipeline-world.js';
import type { World } from './world.js';

/** Holds a healthy world that has not run yet, and the function that begins its fault. */
export interface LastingFault {
  readonly world: World;
  readonly begin: () => void;
}

const BUG = { class: 'bug', error: 'TypeError: x', at: 'pay (pay.ts:7)', via: '' };
const PAY = 'handler Payments.pay';

function changeAnswers(after: Record<string, Rates>): LastingFault {
  const world = new AnsweringWorld({ shop: { 'GET /a': { 200: 10 }, 'POST /b': { 200: 3 } } });
  return { world, begin: () => world.change('shop', after) };
}

function stopSending(): LastingFault {
  const world = new PipelineWorld({
    orders: { 'POST /orders': { rate: 5, sends: { placed: 1 } } },
    payments: { [PAY]: { rate: 5, topic: 'placed', sends: { paid: 0.9 } } },
  });
  // A handler has a histogram, as with a real agent. Restored baselines are dropped if their service has none.
  world.results['payments'] = { durations: [{ of: PAY, from: 4, n: '1', ms: 1 }] };
  return { world, begin: () => world.change('payments', PAY, { sends: { paid: 0 } }) };
}

export const LASTING_FAULTS = {
  'a service that refuses all requests': () => changeAnswers({ 'GET /a': { 403: 10 }, 'POST /b': { 403: 3 } }),
  'a route that refuses all requests': () => changeAnswers({ 'POST /b': { 401: 3 } }),
  'a route that fails all requests': () => changeAnswers({ 'POST /b': { 500: 3, failure: BUG } }),
  'a route that fails some requests': () => changeAnswers({ 'GET /a': { 200: 8.5, 500: 1.5, failure: BUG } }),
  'a dry topic': stopSending,
} satisfies Record<string, () => LastingFault>;

/** Plays ten healthy minutes, and then five minutes of the fault. */
export function playUntilUpgrade({ world, begin }: LastingFault): void {
  world.run(600, 5);
  begin();
  world.run(300, 5);
}
