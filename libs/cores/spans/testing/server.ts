/** Plays a server and its clients on virtual time, and shows the counter both their connections and their spans. */
import type { Connection } from '../src/index.js';
import { Program } from './program.js';

/**
 * What becomes of a connection:
 * - `served`: It is answered with a span, and closed.
 * - `kept`: It is answered with a span, on a connection that stays open for later requests.
 * - `closed`: It is closed without a span, as a check is, or a request whose error page fails.
 * - `queued`: Nobody reads it.
 * - `stuck`: Its request is read and never answered. The program does not close it when the client gives up.
 * - `dropped`: The same, but the program closes it when the client gives up.
 * - `streamed`: It stays open for minutes.
 */
export type Fate = 'served' | 'kept' | 'closed' | 'queued' | 'stuck' | 'dropped' | 'streamed';

export interface Clients {
  readonly seed: number;
  readonly patienceMs: number;
  /** False if the spans do not say from which port a request has come. */
  readonly namesPorts: boolean;
}

const TIME_WAIT_MS = 15_000;
const STREAM_MS = 180_000;
const KEPT_PORT = 999;

export class Server {
  readonly program = new Program();
  /** Holds the failures and all requests in the totals, for each second so far. */
  readonly seconds: { failed: number; count: number; code: string | undefined; streak: number }[] = [];
  private connections: { readonly port: number; readonly fate: Fate; readonly atMs: number }[] = [];
  private nextPort = 1000;
  private state: number;
  private totals = { count: 0, failed: 0 };

  constructor(private readonly clients: Clients) {
    this.state = clients.seed;
  }

  /** `rates` says how many connections or requests of each fate arrive in a second, at random. Returns those seconds. */
  play(seconds: number, rates: Partial<Record<Fate, number>>): Server['seconds'] {
    this.connections = this.connections.filter(({ fate }) => fate in rates || !/queued|stuck|dropped/.test(fate));
    for (let second = 0; second < seconds; second += 1) {
      for (const [fate, rate] of Object.entries(rates))
        for (let due = this.draw(rate); due < 1; due += this.draw(rate)) this.arrive(fate as Fate);
      const listed = this.connections.map((connection) => this.describe(connection));
      this.connections = this.connections.filter((_, at) => listed[at] !== undefined);
      this.program.look(listed.filter((connection) => connection !== undefined));
      const { count, failed, routes: [route] = [] } = this.program.beat();
      const [code, streak] = [route?.failures.code, route?.failures.streak ?? 0];
      this.seconds.push({ count: count - this.totals.count, failed: failed - this.totals.failed, code, streak });
      this.totals = { count, failed };
    }
    return this.seconds.slice(-seconds);
  }

  private draw(rate: number): number {
    this.state = (Math.imul(this.state, 1_664_525) + 1_013_904_223) >>> 0;
    return -Math.log((this.state + 1) / 2 ** 32) / rate;
  }

  private arrive(fate: Fate): void {
    const port = fate === 'kept' ? KEPT_PORT : (this.nextPort += 1);
    if (fate !== 'kept') this.connections.push({ port, fate, atMs: this.program.nowMs });
    if (fate !== 'served' && fate !== 'kept') return;
    const attributes = { 'http.method': 'GET', 'http.route': '/books', 'http.status_code': 200 };
    this.program.run({ attributes: { ...attributes, ...(this.clients.namesPorts && { 'net.peer.port': port }) } });
  }

  private describe({ port, fate, atMs }: Server['connections'][number]): Connection | undefined {
    const ageMs = this.program.nowMs - atMs;
    const { patienceMs } = this.clients;
    const waits = fate === 'queued' || fate === 'stuck' || fate === 'dropped';
    const openMs = waits ? patienceMs : fate === 'streamed' ? STREAM_MS : 0;
    const state = ageMs < openMs ? 'open' : waits && fate !== 'dropped' ? 'left' : 'closed';
    if (state === 'closed' && ageMs > openMs + TIME_WAIT_MS) return undefined;
    return { key: String(port), peerPort: port, state, unreadBytes: fate === 'queued' ? 80 : 0 };
  }
}
