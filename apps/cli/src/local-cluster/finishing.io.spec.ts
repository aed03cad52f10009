import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { isFinishingRequests } from './finishing.js';

test('only a gateway that has closed its port is waited for', async () => {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const httpUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await isFinishingRequests({ role: 'gateway', httpUrl })).toBe(false);
  await once(server.close(), 'close');
  expect(await isFinishingRequests({ role: 'gateway', httpUrl })).toBe(true);
  expect(await isFinishingRequests({ role: 'consumer', httpUrl })).toBe(false);
});
