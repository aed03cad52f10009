/** GETs that are sent when they are due, whatever the answers. Uses raw sockets, like `closedLoop`. */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { endOfAnswer } from './closed-loop.js';

export interface Flow {
  readonly path: string;
  readonly perSecond: number;
  /** So many more are sent at once, a third of the way through. */
  readonly burst?: number;
  /** When a caller gives up. Milliseconds. */
  readonly deadlineMs?: number;
  /** Requests that are due before this second are left out of the result. */
  readonly fromSecond?: number;
}

export interface FlowResult {
  sent: number;
  /** Of the answers with the status 200. Milliseconds. */
  readonly tookMs: number[];
}

const DEADLINE_MS = 20_000;

export class FixedRate {
  readonly result: FlowResult = { sent: 0, tookMs: [] };
  /** All requests, also those that are left out of the result. */
  count = 0;
  private readonly idle: Socket[] = [];
  /** The connections with a request, and what ends that request. */
  private readonly busy = new Map<Socket, (isGood: boolean) => void>();

  constructor(
    private readonly port: number,
    private readonly flow: Flow,
  ) {}

  /** Resolves when the last request is sent. */
  async send(seconds: number): Promise<void> {
    const { perSecond, burst = 0, fromSecond = 0 } = this.flow;
    const startedMs = performance.now();
    for (let second = 0; second < seconds; second = (performance.now() - startedMs) / 1000) {
      const due = second * perSecond + (second >= seconds / 3 ? burst : 0);
      for (; this.count < due; this.count++) this.ask(second >= fromSecond);
      await sleep(1);
    }
  }

  async answered(): Promise<void> {
    while (this.busy.size > 0) await sleep(20);
  }

  close(): void {
    for (const socket of [...this.idle, ...this.busy.keys()]) socket.destroy();
  }

  private ask(isCounted: boolean): void {
    let socket = this.idle.pop();
    while (socket?.writable === false) socket = this.idle.pop();
    const taken = socket ?? this.open();
    const sentMs = performance.now();
    const deadline = setTimeout(() => taken.destroy(), this.flow.deadlineMs ?? DEADLINE_MS);
    if (isCounted) this.result.sent += 1;
    this.busy.set(taken, (isGood) => {
      clearTimeout(deadline);
      this.busy.delete(taken);
      if (isGood && isCounted) this.result.tookMs.push(performance.now() - sentMs);
    });
    taken.write(`GET ${this.flow.path} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n`);
  }

  private open(): Socket {
    const socket = connect(this.port, '127.0.0.1').setNoDelay(true).setEncoding('latin1');
    let text = '';
    socket.on('error', () => socket.destroy()).on('close', () => this.busy.get(socket)?.(false));
    return socket.on('data', (chunk: string) => {
      text += chunk;
      if (text.length < (endOfAnswer(text) ?? Infinity)) return;
      this.busy.get(socket)?.(text.startsWith('HTTP/1.1 200'));
      if (/\r\nconnection: close/i.test(text)) socket.destroy();
      else this.idle.push(socket);
      text = '';
    });
  }
}
