/** The proxy on a raw server of its own, with the members that a test names. */
import {
  createServer,
  request as httpRequest,
  type IncomingMessage,
  type RequestOptions,
  type Server,
} from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import type { MemberStatusView } from '@muster/contracts';
import { ClientTls } from '@muster/net';
import { Registry } from 'prom-client';
import type { Callers } from '../src/access/caller.js';
import { connectorFor } from '../src/connector.js';
import { Proxy, type ProxyOptions } from '../src/proxy/proxy.js';
import type { Route } from '../src/routes/route.js';
import { RouteTable } from '../src/routes/route-table.js';
import { silentLogger } from './silent-logger.js';

export interface Answer {
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly rawHeaders: readonly string[];
  readonly body: Buffer;
}

/** Routes beside the built-in ones, and who callers are. */
export interface Behind {
  readonly connect?: ProxyOptions['connect'];
  readonly routes?: readonly Route[];
  readonly isLocal?: boolean;
  readonly viewAgeMs?: number;
  readonly callers?: Callers;
}
const NOBODY: Callers = { caller: () => undefined, withoutProof: (headers) => headers };

export class ProxyUnderTest {
  private constructor(
    readonly proxy: Proxy,
    private readonly server: Server,
    readonly metrics: Registry,
    /** The reachability that attempts reported, in order. */
    readonly ways: readonly string[],
  ) {}

  static async start(
    members: readonly MemberStatusView[],
    limits: Partial<ProxyOptions['limits']> & { readonly connectTimeoutMs?: number } = {},
    { routes = [], isLocal = true, viewAgeMs = 0, callers = NOBODY, connect }: Behind = {},
  ): Promise<ProxyUnderTest> {
    const metrics = new Registry();
    const ways: string[] = [];
    const proxy = new Proxy({
      routes: { table: new RouteTable(routes), close: () => {} },
      callers,
      sessionCookie: 'muster-session',
      isLocal,
      proxies: ['127.0.0.1'],
      // Long timeouts tolerate a stalled machine. Tests of timeouts set their own.
      limits: {
        headersTimeoutMs: 30_000,
        bodyTimeoutMs: 30_000,
        places: { count: 1000, bound: 'memory' },
        streamAfterMs: 30_000,
        queueTimeoutMs: 30_000,
        viewStaleMs: 30_000,
        doubtTimeoutMs: 30_000,
        upgradesMax: 100,
        upgradeIdleMs: 30_000,
        upgradeDrainMs: 0,
        ...limits,
      },
      connect: connect ?? connectorFor(new ClientTls(), limits.connectTimeoutMs ?? 30_000),
      zone: 'default',
      viewAgeMs: () => viewAgeMs,
      onReachability: ({ nodeId }, way) => ways.push(`${nodeId} ${way}`),
      metrics,
      logger: silentLogger,
    });
    proxy.update(members, []);
    const server = createServer((request, response) => {
      if (!proxy.handle(request, response)) response.writeHead(404).end('not the proxy');
    });
    server.on('upgrade', (request, stream, head: Buffer) => proxy.upgrade(request, stream as Socket, head));
    const { promise, resolve } = Promise.withResolvers<void>();
    server.listen(0, '127.0.0.1', resolve);
    await promise;
    return new ProxyUnderTest(proxy, server, metrics, ways);
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  /** Rejects when the connection is cut, also within the body. */
  ask(path: string, options: RequestOptions & { readonly body?: string | Buffer } = {}): Promise<Answer> {
    const { promise, resolve, reject } = Promise.withResolvers<Answer>();
    const { body, ...rest } = options;
    const outgoing = httpRequest({ host: '127.0.0.1', port: this.port, path, agent: false, ...rest }, (answer) => {
      const chunks: Buffer[] = [];
      answer.on('data', (chunk: Buffer) => chunks.push(chunk));
      answer.on('error', reject);
      answer.on('end', () =>
        resolve({
          status: answer.statusCode ?? 0,
          headers: answer.headers,
          rawHeaders: answer.rawHeaders,
          body: Buffer.concat(chunks),
        }),
      );
    });
    outgoing.on('error', reject);
    outgoing.end(body);
    return promise;
  }

  /** Value of one series; 0 when it is not there. */
  async metric(series: string): Promise<number> {
    const line = (await this.metrics.metrics()).split('\n').find((candidate) => candidate.startsWith(`${series} `));
    return line === undefined ? 0 : Number(line.slice(series.length + 1));
  }

  async close(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.server.close(() => resolve());
    await this.proxy.closeUpgrades();
    this.server.closeAllConnections();
    await promise;
    await this.proxy.close();
  }
}
