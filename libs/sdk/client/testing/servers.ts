/** Servers on real ports of this machine that tests start and end. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { freePort } from '@muster/testing';

export class TestServer {
  private constructor(
    private readonly server: Server,
    readonly url: string,
  ) {}

  /** `port`: one that was left before. */
  static async start(
    handle: (request: IncomingMessage, response: ServerResponse) => void,
    port?: number,
  ): Promise<TestServer> {
    const server = createServer(handle);
    const given = port ?? (await freePort());
    await new Promise<void>((resolve, reject) => server.once('error', reject).listen(given, '127.0.0.1', resolve));
    return new TestServer(server, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  }

  get port(): number {
    return Number(new URL(this.url).port);
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    this.server.closeAllConnections();
    await closed;
  }
}
