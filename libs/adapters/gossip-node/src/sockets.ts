/** UDP and TCP on one port, as memberlist requires. */
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, isIPv6, type Server, type Socket } from 'node:net';
import { listenHost } from '@muster/base';

export interface Sockets {
  /** The address that they are bound to: 0.0.0.0 in place of `::` on a machine without IPv6. */
  readonly host: string;
  readonly port: number;
  readonly udp: UdpSocket;
  readonly tcp: Server;
}

/** Attempts to find a port that is free for both, when any will do. */
const ATTEMPTS = 20;

/** `port` 0 is any. Rejects when it is taken. */
export async function openSockets(
  host: string,
  port: number,
  onConnection: (socket: Socket) => void,
): Promise<Sockets> {
  for (let attempt = 1; ; attempt += 1) {
    const tcp = createServer({ allowHalfOpen: true, noDelay: true }, onConnection);
    tcp.listen({ port, host: listenHost(host) });
    await once(tcp, 'listening');
    const { address: bound, port: chosen } = tcp.address() as AddressInfo;
    const udp = createSocket(isIPv6(bound) ? 'udp6' : 'udp4');
    try {
      udp.bind(chosen, bound);
      await once(udp, 'listening');
      return { host: bound, port: chosen, udp, tcp };
    } catch (error) {
      udp.close();
      tcp.close();
      if (port !== 0 || attempt === ATTEMPTS) throw error;
    }
  }
}
