/** An HTTP server that keeps every request, and answers as the test says: the receiver of notifications. */
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface Received {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  readonly atUnixMs: number;
}

export class Inbox {
  readonly received: Received[] = [];
  /** Leave the response open for a receiver that hangs. */
  answer: (response: ServerResponse, received: Received) => unknown = (response) => response.end('ok');

  private constructor(private readonly server: Server) {}

  static async open(port = 0): Promise<Inbox> {
    const inbox = new Inbox(createServer());
    inbox.server.on('request', (request, response) => {
      const { method = '', url: path = '', headers } = request;
      const keep = (body: string): void => {
        const received = { method, path, headers, text: body, atUnixMs: Date.now() };
        inbox.received.push(received);
        inbox.answer(response, received);
      };
      // A sender may be killed in the middle of a request.
      text(request).then(keep, () => undefined);
    });
    await once(inbox.server.listen(port, '127.0.0.1'), 'listening');
    return inbox;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  at(path: string): Received[] {
    return this.received.filter((one) => one.path === path);
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    this.server.closeAllConnections();
    await closed;
  }
}
