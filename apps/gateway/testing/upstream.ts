/** A member's HTTP server on a real port, in this process. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { freePort } from '@muster/testing';

export type Handle = (request: IncomingMessage, response: ServerResponse) => void;

export class Upstream {
  requestCount = 0;
  private readonly upgraded = new Set<Socket>();

  private constructor(
    private readonly server: Server,
    public handle: Handle,
  ) {}

  /** Uses a port that no other test takes after it is closed. */
  static async start(handle: Handle): Promise<Upstream> {
    const server = createServer();
    const upstream = new Upstream(server, handle);
    server.on('request', (request, response) => {
      upstream.requestCount += 1;
      upstream.handle(request, response);
    });
    const { promise, resolve } = Promise.withResolvers<void>();
    server.listen(await freePort(), '127.0.0.1', resolve);
    await promise;
    return upstream;
  }

  /** Handles upgrade requests. Without it they are treated as ordinary requests. */
  onUpgrade(handle: (request: IncomingMessage, socket: Socket, head: Buffer) => void): void {
    this.server.on('upgrade', (request, stream, head: Buffer) => {
      this.upgraded.add(stream as Socket);
      handle(request, stream as Socket, head);
    });
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Cuts all connections and stops listening. */
  async kill(): Promise<void> {
    if (!this.server.listening) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.server.close(() => resolve());
    this.server.closeAllConnections();
    for (const socket of this.upgraded) socket.destroy();
    await promise;
  }
}

/** Answers with a text and ends. */
export const says =
  (text: string): Handle =>
  (request, response) => {
    request.resume();
    response.end(text);
  };
