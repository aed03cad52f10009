/** Other people's servers, as one local server that answers by the name of the host. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

const TOKEN_MS = 45_000;

/** A few of the hosts get most calls, and one in seven is dead. */
export function hostAmong(kind: string, count: number): string {
  const at = Math.floor(count * Math.random() ** 1.5);
  return `${kind}-${at}${at % 7 === 3 ? `-${['gone', 'broken', 'silent'][at % 3]}` : ''}.example`;
}

export class Internet {
  isAnalyticsDown = false;
  private readonly server = createServer(({ headers: { host = '' }, url = '' }, response) => {
    if (host.includes('silent')) return;
    const delayMs = host.startsWith('model') ? 1000 * 40 ** Math.random() : 20 + 60 * Math.random();
    setTimeout(() => response.writeHead(this.statusOf(host, url)).end(), delayMs).unref();
  });

  /** Resolves with the port. */
  async listen(cleanup: AsyncDisposableStack): Promise<number> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    cleanup.defer(() => this.server.close().closeAllConnections());
    return (this.server.address() as AddressInfo).port;
  }

  private statusOf(host: string, url: string): number {
    if (host.includes('broken')) return 500;
    if (host.startsWith('analytics') && this.isAnalyticsDown) return 503;
    if (host.startsWith('quota') && Math.random() < 0.3) return 429;
    return host.startsWith('token') && Date.now() - Number(url.slice(1)) > TOKEN_MS ? 401 : 200;
  }
}
