/**
 * A TCP proxy for fault tests. `cut` closes connections at once, like a server that exits. `hush` leaves them open but
 * silent, like a firewall that forgot them.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from './free-port.js';

export class Cable {
  private server: Server | null = null;
  private readonly sockets = new Set<Socket>();
  port = 0;
  /** Delays the answers, on connections that were opened while it was not null. */
  delayMs: number | null = null;
  /** Chooses among those connections, by the port of the client. */
  isDelayed = (_port: number): boolean => true;

  constructor(
    private readonly target: { readonly hostname: string; readonly port: string },
    private readonly targetPortDefault = 5432,
    /** Where it listens. */
    private readonly host = '127.0.0.1',
  ) {}

  /** Lets connections through from here on; the port stays the same. */
  async mend(): Promise<void> {
    const server = createServer((near) => {
      const far = connect(Number(this.target.port || this.targetPortDefault), this.target.hostname);
      for (const [socket, other] of [
        [near, far],
        [far, near],
      ] as const) {
        this.sockets.add(socket);
        socket.on('error', () => undefined);
        if (socket === near || this.delayMs === null) socket.on('close', () => other.destroy());
      }
      near.pipe(far);
      if (this.delayMs === null) far.pipe(near);
      else this.passDelayed(far, near);
    });
    this.server = server;
    // A reserved port stays free while the cable is cut.
    if (this.port === 0) this.port = await freePort();
    await new Promise<void>((done) => server.listen(this.port, this.host, done));
  }

  cut(): void {
    this.server?.close();
    for (const socket of this.sockets) socket.destroy();
    this.sockets.clear();
  }

  /** Discards all data on open connections. New connections work. */
  hush(): void {
    for (const socket of this.sockets) socket.removeAllListeners('close').unpipe().resume();
  }

  /** Keeps the order when the delay changes. */
  private passDelayed(from: Socket, to: Socket): void {
    let last: Promise<unknown> = Promise.resolve();
    const later = (pass: () => void): void =>
      void (last = Promise.all([last, this.delayMs && this.isDelayed(to.remotePort ?? 0) && sleep(this.delayMs)]).then(
        pass,
      ));
    for (const socket of [from, to]) socket.setNoDelay();
    from.on('data', (chunk) => later(() => to.write(chunk))).on('close', () => later(() => to.end()));
  }
}
