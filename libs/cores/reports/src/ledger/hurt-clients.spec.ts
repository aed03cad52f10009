import { ClientSketch } from '@muster/counting';
import { HurtClients } from './hurt-clients.js';

type Period = Record<'count' | 'failed' | 'ms', number>;
const SERIES = { form: 'rejected', usualShare: 0, goodPerMs: 0.01, tally: (step: Period) => step } as const;

let clients: HurtClients<Period>;
let nextKey: number;

/** Each lost request comes from a new client. Returns whether the clients have shown a loss. */
function play(seconds: number, failed: number, isOpen = false): boolean {
  return Array.from({ length: seconds }, () => {
    const sketch = new ClientSketch();
    for (let lost = 0; lost < failed; lost++) sketch.add(Math.imul(++nextKey, 0x9e3779b1) >>> 0);
    if (failed > 0) clients.note({ n: failed, sketch });
    return clients.advance({ count: 10, failed, ms: 1000 }, SERIES, isOpen);
  }).some(Boolean);
}

beforeEach(() => {
  [clients, nextKey] = [new HurtClients(), 0];
  clients.served = 300;
  play(600, 0);
});

test('new clients that lose for half a minute are a loss, and those of a brief burst are none', () => {
  expect([play(20, 3), play(600, 0), play(40, 3)]).toEqual([false, false, true]);
});

test('clients of a loss that other evidence has opened do not open it again after its end', () => {
  play(28, 3);
  play(60, 3, true);
  expect([play(2, 0), play(1, 1)]).toEqual([false, false]);
});
