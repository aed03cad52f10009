/** Tests that the advice of a problem follows from the code of its error, and contains only Muster's own commands. */
import { CallingWorld } from '../testing/calling-world.js';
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

test.each([
  ['postgres://a:5432', '-connect a:5432 -servername a -starttls postgres |'],
  ['postgres://a:6432', '-connect a:6432 -servername a -starttls postgres |'],
  ['smtp://a:587', '-connect a:587 -servername a -starttls smtp |'],
  ['smtp://a:465', '-connect a:465 -servername a |'],
  ['redis://[fd00::1]:6379', "-connect '[fd00::1]:6379' -servername fd00::1 |"],
])('openssl is told how to reach the certificate of %s', (to, options) => {
  const world = new NetworkedWorld();
  world.start('web');
  world.change('web-1', { calls: [{ to, failures: failures('CERT_HAS_EXPIRED') }] });
  world.run(10);
  expect(world.open).toMatchObject([{ advice: expect.stringContaining(options) }]);
});

test("the backticks in a member's version make no command", () => {
  const world = new CallingWorld();
  world.deploy('shop', '1`echo a`');
  world.run(50);
  world.deploy('shop', '2`echo b`');
  world.change('shop', {
    ownFailure: () => ({ class: 'bug', via: '', error: 'TypeError: no', at: 'add (cart.js:1)' }),
  });
  world.run(25);
  expect(world.open).toMatchObject([{ advice: expect.stringContaining("1'echo a'") }]);
  expect(world.open[0]?.advice).not.toContain('`');
});
