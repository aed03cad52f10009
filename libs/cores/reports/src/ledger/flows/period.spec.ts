import { listPassedOn } from './passed-on.js';
import { Period } from './period.js';

const HANDLER = 'handler Payments.charge';

test.each([{ of: HANDLER }, {}])(
  'a record that is sent back to its topic twice, and then parked, counts once (%j)',
  (owner) => {
    const period = new Period();
    period.add({
      upMs: 5000,
      spanMs: 5000,
      inputs: [{ of: HANDLER, topic: 'placed', n: 20, failed: 30, withError: 30 }],
      outputs: [
        { topic: 'paid', n: 20, ...owner },
        { topic: 'placed', n: 20, afterError: 20, ...owner },
        { topic: 'parked', n: 10, afterError: 10, ...owner },
      ],
    });
    expect([...period.handled.values()]).toEqual([{ name: HANDLER, count: 30, withError: 10 }]);
    expect(listPassedOn(period, { findRatio: () => 0, isKnown: () => true })).toMatchObject([
      { topic: 'parked', count: 10 },
    ]);
  },
);
