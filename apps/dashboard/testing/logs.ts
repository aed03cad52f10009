/** Made-up log records, answered as a consumer would. Members of `ledger` send theirs under a host name. */
import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { MemberStatusView, StoredLog } from '@muster/contracts';

type Sender = Pick<MemberStatusView, 'nodeId' | 'service'>;

const PAST_COUNT = 3000;
const APART_MS = 400;
const KEPT_MAX = 50_000;
const LINES: readonly (readonly [StoredLog['level'], string])[] = [
  ['info', 'request served in 12 ms'],
  ['info', 'order accepted'],
  ['debug', 'cache refreshed: 1,204 entries'],
  ['info', 'batch of 40 records committed'],
  ['warn', 'slow query: 840 ms for SELECT * FROM invoices WHERE customer_id = $1'],
  ['info', 'connection opened'],
  ['error', 'cannot parse order 7\n    at parseOrder (orders.js:41:11)\n    at handle (consumer.js:88:5)'],
];

export class Logs {
  /** Whether each pulse adds a record. */
  isLively = true;
  /** In order of arrival. The position is the id of an event. */
  private readonly records: StoredLog[] = [];
  private readonly tails = new Map<ServerResponse, URLSearchParams>();
  private readonly senders: readonly Sender[];

  constructor(senders: readonly Sender[], nowUnixMs: number) {
    this.senders = senders;
    for (let at = PAST_COUNT; at > 0; at -= 1) this.addUsual(nowUnixMs - at * APART_MS);
  }

  get tailCount(): number {
    return this.tails.size;
  }

  add(facts: Partial<StoredLog>): void {
    const usual = { level: 'info', service: 'orders', source: 'orders-1', message: '-', attributes: {} } as const;
    const record = { id: randomUUID(), time: new Date().toISOString(), producerId: 'producer-1', ...usual, ...facts };
    this.records.push(record);
    for (const [tail, query] of this.tails) if (matches(query, record)) send(tail, 'log', this.records.length, record);
  }

  pulse(): void {
    if (this.isLively && this.records.length < KEPT_MAX) this.addUsual(Date.now());
    for (const tail of this.tails.keys()) send(tail, 'pulse', this.records.length, { fault: null });
  }

  page(query: URLSearchParams): object {
    const cursor = query.get('cursor');
    const found = this.records
      .filter((record) => matches(query, record) && (cursor === null || keyOf(record) < cursor))
      .toSorted((a, b) => (keyOf(a) < keyOf(b) ? 1 : -1));
    const items = found.slice(0, Number(query.get('limit') ?? 100));
    const last = items.at(-1);
    return { items, nextCursor: last !== undefined && found.length > items.length ? keyOf(last) : null };
  }

  count(query: URLSearchParams): object {
    const [fromUnixMs, toUnixMs] = [Date.parse(query.get('from') ?? ''), Date.parse(query.get('to') ?? '')];
    const length = Number(query.get('steps'));
    const found = this.records.filter((record) => matches(query, record)).map(({ time }) => Date.parse(time));
    const startOf = (step: number): number => fromUnixMs + Math.round((step * (toUnixMs - fromUnixMs)) / length);
    const countIn = (step: number): number =>
      found.filter((at) => at >= startOf(step) && at < startOf(step + 1)).length;
    return { count: found.length, counts: Array.from({ length }, (_, step) => countIn(step)) };
  }

  services(): object {
    return { services: [...new Set(this.records.map(({ service }) => service))] };
  }

  tail(query: URLSearchParams, request: IncomingMessage, response: ServerResponse): void {
    const start = Number(request.headers['last-event-id'] ?? this.records.length);
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    send(response, 'pulse', start, { fault: null });
    for (const [at, record] of this.records.entries())
      if (at >= start && matches(query, record)) send(response, 'log', at + 1, record);
    this.tails.set(response, query);
    response.on('close', () => this.tails.delete(response));
  }

  breakTails(): void {
    for (const tail of this.tails.keys()) tail.destroy();
    this.tails.clear();
  }

  private addUsual(unixMs: number): void {
    const at = this.records.length;
    const sender = this.senders[at % this.senders.length];
    const line = LINES[at % LINES.length];
    if (sender === undefined || line === undefined) return;
    const { nodeId, service } = sender;
    const attributes = {
      trace_id: Math.floor(at / 3)
        .toString(16)
        .padStart(32, 'a'),
      status: line[0] === 'error' ? 500 : 200,
    };
    const source = service === 'ledger' ? 'host-17' : nodeId;
    this.add({ time: new Date(unixMs).toISOString(), level: line[0], message: line[1], service, source, attributes });
  }
}

const keyOf = ({ time, id }: StoredLog): string => time + id;

/** A time, or an age such as `15m`. */
function startOf(from: string): string {
  const unitMs = { m: 60_000, h: 3_600_000, d: 86_400_000 }[from.slice(-1)];
  return unitMs === undefined ? from : new Date(Date.now() - unitMs * Number.parseInt(from)).toISOString();
}

const send = (to: ServerResponse, event: string, id: number, data: object): void =>
  void to.write(`event: ${event}\nid: ${id}\ndata: ${JSON.stringify(data)}\n\n`);

function matches(query: URLSearchParams, record: StoredLog): boolean {
  const tests: Record<string, (value: string) => boolean> = {
    from: (value) => record.time >= startOf(value),
    to: (value) => record.time < value,
    level: (value) => value.split(',').includes(record.level),
    service: (value) => record.service === value,
    source: (value) => record.source === value,
    traceId: (value) => record.attributes['trace_id'] === value,
    q: (value) => record.message.toLowerCase().includes(value.toLowerCase()),
  };
  return [...query].every(([name, value]) => tests[name]?.(value) ?? true);
}
