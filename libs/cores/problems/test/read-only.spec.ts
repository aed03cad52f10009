/**
 * A consumer catches the errors of a database that still answers its reads, and so has nothing to send.
 *
 * @slow
 */
import { PipelineWorld } from '../testing/pipeline-world.js';

const PAY = 'handler of topic placed';
const DB = 'postgres://db:5432';

/** The handler gets `rate` records a second, and makes `queries` queries for each, of which one is a write. */
function play(rate: number, queries: number, code: string, failingShare: number): PipelineWorld {
  const world = new PipelineWorld({ payments: { [PAY]: { rate, topic: 'placed', sends: { paid: 1 } } } });
  const calls = { to: DB, n: 10 * rate * queries, ms: 1 };
  world.results['payments'] = { calls: [calls] };
  world.run(600, 5);
  const failed = Math.ceil(10 * rate * failingShare);
  const failures = { failed, streak: 0, streakMs: 0, lastMs: Math.round(5000 / failed), code, class: 'remote' };
  const error = { source: 'call', name: 'DatabaseError', code, via: DB, isWrite: true, isCallFailure: true };
  world.results['payments'] = { calls: [{ ...calls, failures }] };
  world.change('payments', PAY, { sends: { paid: 1 - failingShare }, errors: [{ ...error, share: failingShare }] });
  world.run(240);
  return world;
}

describe.each([0.3, 1, 5])('with %d records a second', (rate) => {
  test.each([2, 6, 30])('a read-only database is named if one query in %i is a write', (queries) => {
    const world = play(rate, queries, '25006', 1);
    expect(world.open).toMatchObject([{ title: 'PostgreSQL at db:5432 is read-only', severity: 'critical' }]);
    expect(world.sent.join()).not.toContain('service/payments');
  });
});

test('a rare write that goes to a replica by mistake is no outage of the database', () => {
  expect(play(5, 6, '25006', 0.01).sent).toEqual([]);
});
