import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { until } from '@muster/testing';
import { parseConnections, readConnections } from './port-connections.js';

const onLinux = process.platform === 'linux' ? test : test.skip;

onLinux.each(['127.0.0.1', '0.0.0.0'])(
  'a connection to a server at %s is followed until it is closed',
  async (host) => {
    const server = createServer({ pauseOnConnect: true, allowHalfOpen: true }).listen(0, host);
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const client = connect(port, '127.0.0.1');
    const [[accepted]] = (await Promise.all([once(server, 'connection'), once(client, 'connect')])) as [
      [Socket],
      unknown,
    ];
    const peerPort = client.localPort;
    const expectState = (state: string, unreadBytes: number): Promise<unknown> =>
      until(`the connection is ${state}`, async () => {
        const [first, other] = (await readConnections({ host: '127.0.0.1', port })) ?? [];
        return !other && first?.peerPort === peerPort && first?.state === state && first.unreadBytes === unreadBytes;
      });
    try {
      client.write('GET /');
      await expectState('open', 5);
      client.end();
      await expectState('left', 5);
      accepted.resume().end();
      await expectState('closed', 0);
    } finally {
      [client, accepted].forEach((socket) => socket.destroy());
      server.close();
    }
  },
);

test("neither the program's own calls to that port of another host count, nor the clients of a neighbour", () => {
  const row = (local: string, remote: string, state: string): string =>
    `   1: ${local} ${remote} ${state} 00000000:00000000 00:00000000 00000000     0        0 1240`;
  const rows = [
    row('0A00000A:1F40', '00000000:0000', '0A'),
    row('0B00000B:1F40', '00000000:0000', '0A'),
    row('0000000000000000FFFF00000A00000A:1F40', '0000000000000000FFFF00000C00000C:0007', '01'),
    row('0B00000B:1F40', '0C00000C:0008', '01'),
    row('0A00000A:0009', '0C00000C:1F40', '06'),
  ];
  expect(parseConnections(rows, { host: '10.0.0.10', port: 8000 })).toMatchObject([{ peerPort: 7, state: 'open' }]);
});
