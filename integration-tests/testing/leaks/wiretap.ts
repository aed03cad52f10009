/** Stands between agents and a real coordinator, and keeps all that the agents send. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type Beat, decodeAgentMessage, type ExitReport, exitReportSchema } from '@muster/contracts';

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export class Wiretap {
  readonly beats: Beat[] = [];
  readonly exits: ExitReport[] = [];
  /** Every line as it was sent, because a schema drops the fields that it does not know. JSON is parsed. */
  readonly lines: unknown[] = [];
  private readonly sockets = new Set<Socket>();
  private readonly server = createServer((agent) => this.relay(agent));

  private constructor(private readonly coordinatorPort: number) {}

  static async open(coordinatorPort: number): Promise<Wiretap> {
    const tap = new Wiretap(coordinatorPort);
    await once(tap.server.listen(0, '127.0.0.1'), 'listening');
    return tap;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  beatsOf(nodeId: string): Beat[] {
    return this.beats.filter((beat) => beat.nodeId === nodeId);
  }

  close(): void {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private relay(agent: Socket): void {
    const coordinator = connect(this.coordinatorPort, '127.0.0.1');
    for (const [from, to] of [
      [agent, coordinator],
      [coordinator, agent],
    ] as const) {
      this.sockets.add(from);
      from.on('error', () => to.destroy()).pipe(to);
    }
    let unfinished = '';
    agent.setEncoding('utf8').on('data', (text: string) => {
      const lines = (unfinished + text).split('\n');
      // The body of an exit report ends without a line break, and is complete once it can be parsed.
      unfinished = jsonIn(lines.at(-1) ?? '') === undefined ? (lines.pop() ?? '') : '';
      for (const line of lines) this.keep(line);
    });
    agent.on('close', () => this.keep(unfinished));
  }

  private keep(line: string): void {
    const value = jsonIn(line);
    this.lines.push(value ?? line);
    const message = decodeAgentMessage(value);
    if (message.kind === 'ok' && message.value.kind === 'beat') this.beats.push(message.value.beat);
    const exit = exitReportSchema.safeParse(value);
    if (exit.success) this.exits.push(exit.data);
  }
}
