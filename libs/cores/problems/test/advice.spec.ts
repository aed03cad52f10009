/** Tests that the advice of a problem follows from the code of its error. */
import { failures, NetworkedWorld } from '../testing/networked-world.js';

test.each([
  ['postgres://a:5432', '25006', 'PostgreSQL at a:5432 is read-only', 'pg_is_in_recovery()'],
  ['postgres://a:5432', '55P03', 'PostgreSQL at a:5432 has queries waiting for a lock', 'pg_blocking_pids'],
  ['redis://a:6379', 'OOM', 'Redis at a:6379 is out of memory', 'INFO memory'],
  ['https://a:443', 'CERT_HAS_EXPIRED', 'HTTP server at a:443 has an expired certificate', 's_client -connect a:443'],
])('the advice for %s fits the error %s', (to, code, title, advice) => {
  const world = new NetworkedWorld();
  world.start('web');
  world.change('web-1', { calls: [{ to, failures: failures(code) }] });
  world.run(10);
  expect(world.open).toMatchObject([{ title, advice: expect.stringContaining(advice) }]);
  // A second service that still succeeds, because it only reads or keeps its connection, must not change the advice.
  world.start('search');
  world.change('search-1', { calls: [{ to }] });
  world.run(2);
  expect(world.open).toMatchObject([{ advice: expect.stringContaining(advice) }]);
});
