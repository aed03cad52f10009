import { setImmediate as settle } from 'node:timers/promises';
import { HostAddresses } from './host-addresses.js';

test('a name follows its address, and keeps the last one while lookups fail', async () => {
  const results = ['10.0.0.1', '10.0.0.2'];
  const failed: string[] = [];
  const hosts = new HostAddresses(
    () => (results.length > 0 ? Promise.resolve(results.splice(0, 1)) : Promise.reject(new Error('EAI_AGAIN'))),
    (host) => failed.push(host),
  );
  const seen: string[] = [];
  for (const nowMs of [0, 1, 5000, 5001, 10_000, 10_001]) {
    seen.push(...(await hosts.of('host', nowMs)));
    await settle();
  }
  expect(seen).toEqual(['10.0.0.1', '10.0.0.1', '10.0.0.1', '10.0.0.2', '10.0.0.2', '10.0.0.2']);
  expect(failed).toEqual(['host']);
});

test('a lookup that hangs is made once, and the question is answered without it', async () => {
  const asked: string[] = [];
  const hosts = new HostAddresses(
    (host) => new Promise(() => asked.push(host)),
    () => undefined,
  );
  expect([await hosts.of('slow', 0), await hosts.of('slow', 60_000), await hosts.of('::1', 0)]).toEqual([
    [],
    [],
    ['::1'],
  ]);
  expect(asked).toEqual(['slow']);
});
