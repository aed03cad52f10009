/** An egress proxy that wants a log-in. It takes every host name for this machine, so only it can reach `*.test`. */
import { createServer, type IncomingMessage, request as httpRequest } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';

const LOOPBACK = '127.0.0.1';

export class ForwardProxy {
  /** Method and target of each request. */
  readonly seen: string[] = [];
  readonly sockets = new Set<Socket>();
  /** A status refuses every request with it. */
  behaviour: 'serves' | 'silent' | number = 'serves';
  private readonly server = createServer();

  private constructor(private readonly password: string) {}

  static async open(password = 'p@ss/word'): Promise<ForwardProxy> {
    const proxy = new ForwardProxy(password);
    const { server, sockets } = proxy;
    server.on('connection', (socket) => {
      sockets.add(socket.on('error', () => undefined).once('close', () => sockets.delete(socket)));
    });
    server.on('request', (request, response) => {
      if (!proxy.admits(request)) return;
      const { port, pathname, search } = new URL(request.url ?? '');
      const { 'proxy-authorization': _, ...headers } = request.headers;
      const target = { host: LOOPBACK, port, path: pathname + search, method: request.method, headers, agent: false };
      const passed = httpRequest(target, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
      );
      request.pipe(passed.on('error', () => response.destroy()));
    });
    server.on('connect', (request, socket) => {
      if (!proxy.admits(request)) return void socket.resume().once('end', () => socket.destroy());
      const onward = connect(Number(request.url?.split(':').at(-1)), LOOPBACK, () => {
        socket.write('HTTP/1.1 200 Connection established\r\n\r\n');
        socket.pipe(onward).pipe(socket);
      });
      onward.on('error', () => socket.destroy());
      socket.once('close', () => onward.destroy());
    });
    await new Promise<void>((resolve) => server.listen(0, LOOPBACK, resolve));
    return proxy;
  }

  /** The proxy's URL, including its credentials. */
  get url(): string {
    return `http://me:${encodeURIComponent(this.password)}@${LOOPBACK}:${(this.server.address() as AddressInfo).port}`;
  }

  async close(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private admits({ method, url, headers, socket }: IncomingMessage): boolean {
    this.seen.push(`${method} ${url}`);
    const isKnown = headers['proxy-authorization'] === `Basic ${btoa(`me:${this.password}`)}`;
    const behaviour = isKnown ? this.behaviour : 407;
    if (typeof behaviour === 'number') socket.end(`HTTP/1.1 ${behaviour} Refused\r\ncontent-length: 0\r\n\r\n`);
    return behaviour === 'serves';
  }
}
