/** Remembers which other machines call without TLS, at a service that offers it. `muster doctor` lists them. */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { unmappedIp } from '@muster/base';
import { Gauge, type Registry } from 'prom-client';
import { isLoopback } from '../service-host.js';

/** The latest are kept, because a list that people read needs no more. */
const CALLERS_MAX = 50;
const FORGET_MS = 600_000;

/** Such a connection crosses no network. A proxy on this machine counts too, whoever its clients are. */
export function isFromThisMachine({
  remoteAddress,
  localAddress,
}: Pick<Socket, 'remoteAddress' | 'localAddress'>): boolean {
  return remoteAddress === localAddress || isLoopback(unmappedIp(remoteAddress) ?? '');
}

export class PlainCallers {
  /** The latest request of each address, oldest first. */
  private readonly callers = new Map<string, { readonly socket: Socket; readonly atMs: number }>();

  constructor(private readonly nowMs: () => number = () => performance.now()) {}

  /** Only a request with a credential counts, so that health checks and scanners are not listed. */
  note({ headers, socket, method, url }: Pick<IncomingMessage, 'headers' | 'socket' | 'method' | 'url'>): void {
    if ('encrypted' in socket || isFromThisMachine(socket)) return;
    const hasCredential =
      (headers.authorization ?? headers['x-consul-token']) !== undefined || (method === 'POST' && url === '/login');
    const address = unmappedIp(socket.remoteAddress);
    if (!hasCredential || address === undefined) return;
    this.callers.delete(address);
    this.callers.set(address, { socket, atMs: this.nowMs() });
    if (this.callers.size > CALLERS_MAX) this.callers.delete(this.callers.keys().next().value as string);
  }

  /** A caller stays listed while its connection is open, because a direct lane makes one request in its life. */
  addresses(): string[] {
    for (const [address, { socket, atMs }] of this.callers)
      if (socket.destroyed && this.nowMs() - atMs > FORGET_MS) this.callers.delete(address);
    return [...this.callers.keys()];
  }

  register(metrics: Registry): void {
    const gauge: Gauge<'address'> = new Gauge({
      name: 'http_plain_callers',
      help: `1 for each other machine that has sent a credential without TLS within ten minutes, or on a connection that is still open; at most ${CALLERS_MAX}.`,
      labelNames: ['address'],
      registers: [metrics],
      collect: () => {
        gauge.reset();
        for (const address of this.addresses()) gauge.set({ address }, 1);
      },
    });
  }
}
