import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { requireFileToWait } from './open-files.js';

test('a connection may wait unless it has one of the last open files', async () => {
  const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  await once(socket, 'connect');
  try {
    expect(() => requireFileToWait(socket, 20_000)).not.toThrow();
    // The standard streams alone take half of these.
    expect(() => requireFileToWait(socket, 6)).toThrow(/ulimit -Hn\) from 6/);
  } finally {
    socket.destroy();
    server.close();
  }
});
