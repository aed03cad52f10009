/**
 * Bounds the memory that the request bodies of one service take together, from their first byte until their handler has
 * answered.
 *
 * There are two budgets: one for the bytes as they arrive, and one for what parsers build from them. A request claims
 * them in this order, so two requests never wait for each other.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Timer, Timers } from '@muster/base';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Counter, Gauge, type Registry } from 'prom-client';
import { isRead } from '../access/route-rule.js';
import { ByteBudget, type Claim } from './byte-budget.js';

const [KIB, MIB] = [1024, 1024 * 1024];
const WAITING = { waitingMax: 128, waitMsMax: 5000 };
const RECEIVED = { smallBytes: 64 * KIB, smallBytesMax: 8 * MIB, largeBytesMax: 16 * MIB, ...WAITING };
const BUILT = { smallBytes: 256 * KIB, smallBytesMax: 8 * MIB, largeBytesMax: 24 * MIB, ...WAITING };
/** Budget for all parked requests: twice what 10,000 of ordinary size need. Bytes. */
const PARKED_BYTES_MAX = 64 * MIB;
/** A body that parses into more than this gets a turn of the event loop to itself. Bytes. */
const TURN_BYTES = MIB;
/** The minimum charge per request, which limits their number. Bytes. */
const REQUEST_BYTES_MIN = 2 * KIB;
/** The size of an empty object in V8, which takes the most memory per byte of JSON. Bytes. */
const VALUE_BYTES = 64;
/** While requests wait, a body must arrive at this rate after a grace period, or its connection is closed. */
const SLOW = { bytesPerMsMin: 256, graceMs: 2000, checkMs: 500 };
/** How long the claims of a handler outlast its connection, if it never answers. Milliseconds. */
const ORPHAN_MS_MAX = 30_000;

/** The part of Fastify's request that is used here. */
interface Request {
  readonly raw: IncomingMessage;
  readonly body?: unknown;
}

const holdings = new WeakMap<IncomingMessage, Holding>();

/** An estimate of the heap that a parsed text takes, together with the text. */
export const builtBytesOf = (chars: number, values: number): number => 2 * chars + VALUE_BYTES * values;

/** Waits until `bytes` may be built from the body of `request`. The claim ends with the request at the latest. */
export async function roomToBuild(request: IncomingMessage, bytes: number): Promise<Claim> {
  const holding = holdings.get(request);
  if (holding === undefined) throw new Error('the body of this request was not admitted by holdBodies');
  const { bodies } = holding;
  const claim = await holding.claim(bodies.built, bytes);
  // Bodies that arrive together would be parsed back to back, and their sum would stall the event loop.
  if (bytes > TURN_BYTES) await (bodies.turn = bodies.turn.then(() => nextTurn()));
  return claim;
}

/**
 * For a handler that is about to wait for long: moves its body to a budget of its own, so that it takes no room from
 * other requests. False if that budget is spent; the handler must then refuse.
 */
export const parkBody = (request: IncomingMessage): boolean => holdings.get(request)?.park() ?? true;

/** To be called before the routes are made. */
export function holdBodies(app: NestFastifyApplication, metrics: Registry, timers: Timers): void {
  const server = app.getHttpAdapter().getInstance();
  const bodies = new Bodies(metrics, timers);
  server.addHook('preParsing', async (request, reply, payload) => {
    if (isRead(request.method)) return payload;
    const holding = new Holding(bodies, request, reply.raw);
    holdings.set(request.raw, holding);
    const { bodyLimit } = request.routeOptions;
    const isChunked = request.headers['transfer-encoding'] !== undefined;
    const bytes = isChunked ? RECEIVED.smallBytes : Number(request.headers['content-length'] ?? 0);
    // The parser refuses a longer body without reading it.
    if (!isChunked && bytes > bodyLimit) return payload;
    await holding.receive(bytes);
    return isChunked ? streamOf(holding.chunksOf(payload, bodyLimit)) : payload;
  });
  server.addHook('onSend', (request, _reply, _payload, done) => {
    holdings.get(request.raw)?.release();
    done();
  });
}

/** A parser that has refused a body no longer listens for errors. */
const streamOf = (chunks: AsyncIterable<Buffer>): Readable =>
  Readable.from(chunks, { objectMode: false }).on('error', () => undefined);

class Bodies {
  readonly received: ByteBudget;
  readonly built: ByteBudget;
  parkedBytes = 0;
  /** Requests that have room for their body, until they are answered. */
  readonly admitted = new Set<Holding>();
  readonly refused: Counter<'reason'>;
  /** Resolves in the turn of the latest large body. */
  turn: Promise<void> = Promise.resolve();
  private slowCheck: Timer | undefined;

  constructor(
    metrics: Registry,
    readonly timers: Timers,
  ) {
    this.received = new ByteBudget({ ...RECEIVED, timers });
    this.built = new ByteBudget({ ...BUILT, timers });
    this.refused = new Counter({
      name: 'http_bodies_refused_total',
      help: 'Requests that found no room for their body (no-room), or sent it too slowly while others waited (slow).',
      labelNames: ['reason'],
      registers: [metrics],
    });
    for (const reason of ['no-room', 'slow']) this.refused.inc({ reason }, 0);
    const held: Gauge = new Gauge({
      name: 'http_bodies_held_bytes',
      help: 'Memory that is set aside for the bodies of requests under way, and for what is parsed from them.',
      registers: [metrics],
      collect: () => held.set(this.received.heldBytes + this.built.heldBytes + this.parkedBytes),
    });
  }

  /** Runs only while requests wait: otherwise a slow sender harms nobody. */
  watchSlowSenders(): void {
    const check = (): void => {
      this.slowCheck = undefined;
      if (this.received.waiting === 0) return;
      for (const holding of this.admitted) holding.cutIfSlow();
      this.watchSlowSenders();
    };
    this.slowCheck ??= this.timers.wakeAfter(SLOW.checkMs, check, { holdsProcess: false });
  }
}

/** The claims of one request. */
class Holding {
  private readonly claims: Claim[] = [];
  private isReleased = false;
  private parkedBytes = 0;
  private since = { atMs: 0, bytesRead: 0 };

  constructor(
    readonly bodies: Bodies,
    private readonly request: Request,
    response: ServerResponse,
  ) {
    response.once('close', () => {
      // A handler goes on without its caller, and still holds the body.
      if (this.isReleased || response.writableEnded || request.body === undefined) this.release();
      else bodies.timers.wakeAfter(ORPHAN_MS_MAX, () => this.release(), { holdsProcess: false });
    });
    if (response.destroyed) this.release();
  }

  async claim(budget: ByteBudget, bytes: number): Promise<Claim> {
    const claim = budget.claim(bytes);
    this.claims.push(claim);
    if (!claim.isGranted()) this.bodies.watchSlowSenders();
    if (this.isReleased) claim.release();
    await claim.granted.catch((error: unknown) => {
      if (!this.isReleased) this.bodies.refused.inc({ reason: 'no-room' });
      throw error;
    });
    if (this.isReleased) throw Object.assign(new Error('the connection was closed'), { statusCode: 400 });
    return claim;
  }

  async receive(bytes: number): Promise<Claim> {
    this.bodies.admitted.delete(this);
    const claim = await this.claim(this.bodies.received, Math.max(REQUEST_BYTES_MIN, bytes));
    this.since = { atMs: this.bodies.timers.nowMs(), bytesRead: this.request.raw.socket.bytesRead };
    if (!this.isReleased) this.bodies.admitted.add(this);
    return claim;
  }

  /** A body of unknown length counts as small until it proves larger; then as the largest that its route takes. */
  async *chunksOf(payload: Readable, bytesMax: number): AsyncGenerator<Buffer> {
    let [bytes, isSmall] = [0, true];
    try {
      for await (const chunk of payload.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
        bytes += chunk.length;
        if (isSmall && bytes > RECEIVED.smallBytes && bytes <= bytesMax) {
          await this.receive(bytesMax);
          this.claims.shift()?.release();
          isSmall = false;
        }
        yield chunk;
      }
      this.claims[0]?.resize(Math.max(REQUEST_BYTES_MIN, bytes));
    } finally {
      // The rest is discarded: many clients read the answer only after they have sent everything.
      payload.resume();
    }
  }

  cutIfSlow(): void {
    const { complete, socket } = this.request.raw;
    const dueBytes = (this.bodies.timers.nowMs() - this.since.atMs - SLOW.graceMs) * SLOW.bytesPerMsMin;
    if (complete || socket.bytesRead - this.since.bytesRead >= dueBytes) return;
    this.bodies.refused.inc({ reason: 'slow' });
    socket.destroy();
    this.release();
  }

  park(): boolean {
    const bytes = this.claims.reduce((sum, claim) => sum + claim.bytes, 0);
    if (this.bodies.parkedBytes + bytes > PARKED_BYTES_MAX) return false;
    this.parkedBytes += bytes;
    this.bodies.parkedBytes += bytes;
    for (const claim of this.claims.splice(0)) claim.release();
    return true;
  }

  release(): void {
    this.isReleased = true;
    this.bodies.parkedBytes -= this.parkedBytes;
    this.parkedBytes = 0;
    this.bodies.admitted.delete(this);
    for (const claim of this.claims.splice(0)) claim.release();
  }
}
