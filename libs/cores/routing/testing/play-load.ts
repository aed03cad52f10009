/** Plays requests at fixed rates on virtual time, through `Admission` or, like a plain proxy, without any limit. */
import { Admission, type AdmissionRefusal, FairPool, type Ticket } from '../src/index.js';
import { seededFractions } from './mix.js';

export interface Flow {
  readonly service?: string;
  readonly route?: string | ((count: number) => string);
  readonly perSecond: (atMs: number) => number;
  /** How long the members work on a request that they begin at `atMs`. Infinite: they never answer it. */
  readonly takesMs: (atMs: number, fraction: number) => number;
  /** Requests that the members work on at once; the others wait there, also when their callers have left. */
  readonly workers?: number;
  /** When a caller gives up. */
  readonly deadlineMs?: number;
  /** How long a caller takes to read the answer. */
  readonly readsMs?: number;
}

export interface Load {
  readonly flows: readonly Flow[];
  readonly seconds: number;
  /** Results before this second are left out. */
  readonly fromSecond?: number;
  readonly places?: number;
  readonly seed?: number;
}

export interface FlowResult {
  /** The times of the answers that came before the deadline. */
  readonly tookMs: number[];
  readonly refused: AdmissionRefusal[];
}

interface Request {
  readonly atMs: number;
  readonly fraction: number;
  readonly ticket: Ticket | null;
  isOver: boolean;
}

const GATEWAY_TIMEOUT_MS = 60_000;

export function playLoad(load: Load, proxy: 'gateway' | 'plain' = 'gateway'): FlowResult[] {
  const admission = proxy === 'plain' ? null : new Admission({ requests: new FairPool(load.places ?? 8000) });
  const world = new World(admission, 1000 * (load.fromSecond ?? 0));
  const players = load.flows.map((flow, index) => new FlowPlayer(flow, world, 100 * (load.seed ?? 1) + index));
  for (; world.nowMs < 1000 * load.seconds; world.nowMs++) {
    for (const player of players) player.send();
    world.runDue();
  }
  return players.map(({ result }) => result);
}

class World {
  nowMs = 0;
  private readonly due = new Map<number, (() => void)[]>();

  constructor(
    readonly admission: Admission | null,
    readonly countsFromMs: number,
  ) {}

  after(delayMs: number, run: () => void): void {
    if (!Number.isFinite(delayMs)) return;
    const atMs = this.nowMs + Math.round(delayMs);
    if (this.due.get(atMs)?.push(run) === undefined) this.due.set(atMs, [run]);
  }

  runDue(): void {
    for (const run of this.due.get(this.nowMs) ?? []) run();
    this.due.delete(this.nowMs);
  }
}

class FlowPlayer {
  readonly result: FlowResult = { tookMs: [], refused: [] };
  private readonly nextFraction: () => number;
  private readonly arrived: Request[] = [];
  private begunCount = 0;
  private busyCount = 0;
  /** Requests arrive at random, as those of many callers do. */
  private credit = 0;

  constructor(
    private readonly flow: Flow,
    private readonly world: World,
    seed: number,
  ) {
    this.nextFraction = seededFractions(seed);
  }

  send(): void {
    const { flow, world } = this;
    const { nowMs } = world;
    for (this.credit += flow.perSecond(nowMs) / 1000; this.credit > 0; this.credit += Math.log(this.nextFraction())) {
      const fraction = this.nextFraction();
      const route = typeof flow.route === 'function' ? flow.route(this.arrived.length) : (flow.route ?? 'GET /');
      const ticket = world.admission?.admit(flow.service ?? 'shop', route, nowMs) ?? null;
      if (typeof ticket !== 'string') this.pass({ atMs: nowMs, fraction, ticket, isOver: false });
      else if (nowMs >= world.countsFromMs) this.result.refused.push(ticket);
    }
  }

  private pass(request: Request): void {
    this.arrived.push(request);
    this.world.after(this.flow.deadlineMs ?? GATEWAY_TIMEOUT_MS, () => {
      if (!request.isOver) request.ticket?.end(this.world.nowMs, true);
      request.isOver = true;
    });
    this.work();
  }

  private work(): void {
    const request = this.arrived[this.begunCount];
    if (request === undefined || this.busyCount >= (this.flow.workers ?? Infinity)) return;
    this.begunCount += 1;
    this.busyCount += 1;
    this.world.after(this.flow.takesMs(this.world.nowMs, request.fraction), () => {
      this.busyCount -= 1;
      this.answer(request);
      this.work();
    });
  }

  private answer(request: Request): void {
    const { nowMs, countsFromMs } = this.world;
    if (request.isOver) return;
    request.isOver = true;
    request.ticket?.answered(nowMs);
    this.world.after(this.flow.readsMs ?? 0, () => request.ticket?.end(this.world.nowMs));
    if (nowMs >= countsFromMs) this.result.tookMs.push(nowMs - request.atMs);
  }
}
