/** A proxy to a gateway that can be cut: open connections break, and new ones are refused until `mend` is called. */
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';

export class Wire {
  private readonly sockets = new Set<Socket>();
  private isCut = false;
  private received = '';
  private cutAt: string | null = null;

  private constructor(
    private readonly server: Server,
    private target: URL,
  ) {}

  static async to(url: string): Promise<Wire> {
    const server = createServer();
    const wire = new Wire(server, new URL(url));
    server.on('connection', (browser) => wire.join(browser, connect(Number(wire.target.port), wire.target.hostname)));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return wire;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** How often the gateway sent `event` since the last call. */
  count(event: string): number {
    const { length } = this.received.split(`event: ${event}\n`);
    this.received = '';
    return length - 1;
  }

  cut(): void {
    this.isCut = true;
    for (const socket of this.sockets) socket.destroy();
  }

  /** Cuts as soon as the gateway sends `text`: the browser gets what stands before it, half of a message. */
  cutBefore(text: string): void {
    this.cutAt = text;
  }

  /** `url`: another gateway, as a load balancer would choose one. */
  mend(url = this.target.href): void {
    this.target = new URL(url);
    this.isCut = false;
  }

  async close(): Promise<void> {
    this.cut();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private join(browser: Socket, gateway: Socket): void {
    browser.pipe(gateway);
    gateway.on('data', (chunk: Buffer) => {
      this.received += chunk.toString('latin1');
      const at = this.cutAt === null ? -1 : chunk.indexOf(this.cutAt);
      if (at < 0) return void browser.write(chunk);
      this.cutAt = null;
      gateway.pause();
      browser.write(chunk.subarray(0, at), () => this.cut());
    });
    for (const [one, other] of [
      [browser, gateway],
      [gateway, browser],
    ] as const) {
      this.sockets.add(one);
      one
        .on('error', () => {})
        .on('close', () => {
          this.sockets.delete(one);
          other.destroy();
        });
    }
    if (this.isCut) browser.destroy();
  }
}
