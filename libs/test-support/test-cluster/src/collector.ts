/** Stands in for an OTLP/HTTP collector: accepts every request and keeps its body. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

export class Collector {
  readonly received: { readonly path: string; readonly body: Buffer }[] = [];
  private readonly server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      this.received.push({ path: request.url ?? '', body: Buffer.concat(chunks) });
      response.end();
    });
  });

  /** Resolves with the endpoint. */
  async listen(): Promise<string> {
    this.server.keepAliveTimeout = 60_000;
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.server.close().closeAllConnections();
  }
}
