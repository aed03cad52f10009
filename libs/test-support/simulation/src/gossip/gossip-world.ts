/**
 * Members that know each other by gossip, in virtual time, on a network that loses packets. All draws come from one seed.
 * Sizes are those of the real encoding, encrypted.
 */
import {
  type Address,
  type Effect,
  Gossip,
  type GossipOptions,
  type Input,
  type MemberView,
  type Report,
} from '@muster/gossip';
import { SEAL_BYTES, exchangeBytes, CORE_CODECS, packetBytes } from '@muster/gossip-node/protocol';
import { SeededRandom } from '../seeded-random.js';
import { VirtualTime } from './virtual-time.js';

export interface GossipWorldOptions {
  readonly seed: number;
  /** Share of UDP packets that never arrive. 0..1; TCP sends them again. */
  readonly lossRate?: number;
  /** One-way delay between two members, on top of that of a local network. Default 0. */
  readonly distanceMs?: (from: string, to: string) => number;
  /** Whether members count what they send. Encoding it takes much of the time of a run. Default false. */
  readonly countsBytes?: boolean;
  readonly settings?: Partial<GossipOptions>;
}

export interface Witnessed {
  readonly atMs: number;
  readonly by: string;
  readonly report: Report;
}

/** One way on a local network. Milliseconds. */
const [DELAY_MS_MIN, DELAY_MS_MAX] = [0.2, 2];
/** Mean round trip on it. */
export const LOCAL_RTT_MS = DELAY_MS_MIN + DELAY_MS_MAX;
/** TCP retransmission delay. Milliseconds. */
const RESEND_MS = 200;
/** Size of the IP and UDP headers; also used for TCP. */
const HEADER_BYTES = 28;
const PORT = 7946;

/** Simulated members share the bytes of their tags, so each is decoded once. */
const zones = new WeakMap<Uint8Array, string | null>();
function zoneOf(meta: Uint8Array): string | null {
  if (!zones.has(meta)) zones.set(meta, CORE_CODECS.zoneOf(meta));
  return zones.get(meta) ?? null;
}

export class GossipWorld {
  readonly clock = new VirtualTime();
  readonly seen: Witnessed[] = [];
  readonly members = new Map<string, SimulatedMember>();
  readonly random: () => number;
  private readonly byHost = new Map<string, SimulatedMember>();
  private readonly islands = new Map<string, string>();

  constructor(readonly options: GossipWorldOptions) {
    const generator = new SeededRandom(options.seed);
    this.random = () => generator.next();
  }

  /** Starts a member, or a new process of one that has ended. It joins `through` another one. */
  start(name: string, through: string | null, settings: Partial<GossipOptions> = {}): SimulatedMember {
    const before = this.members.get(name);
    const host =
      settings.address?.host ??
      before?.address.host ??
      `10.${(this.members.size >> 8) & 0xff}.${this.members.size & 0xff}.1`;
    const member = new SimulatedMember(this, name, { host, port: PORT }, { ...this.options.settings, ...settings });
    this.members.set(name, member);
    this.byHost.set(host, member);
    member.give({ kind: 'alarm' });
    if (through !== null) member.give({ kind: 'join', addresses: [this.get(through).address] });
    return member;
  }

  get(name: string): SimulatedMember {
    const member = this.members.get(name);
    if (member === undefined) throw new RangeError(`nobody is called ${name}`);
    return member;
  }

  at({ host }: Address): SimulatedMember | undefined {
    return this.byHost.get(host);
  }

  run(ms: number): void {
    this.clock.runUntil(this.clock.nowMs + ms);
  }

  /** Runs until the condition holds. Returns the milliseconds taken, or `Infinity` past the limit. */
  runUntil(holds: () => boolean, limitMs: number, stepMs = 10): number {
    const startMs = this.clock.nowMs;
    while (!holds()) {
      if (this.clock.nowMs - startMs >= limitMs) return Infinity;
      this.run(stepMs);
    }
    return this.clock.nowMs - startMs;
  }

  /** Partitions these members from the rest. Without names, heals the partition. */
  cut(names: readonly string[] = []): void {
    this.islands.clear();
    for (const name of names) this.islands.set(this.get(name).address.host, 'cut off');
  }

  /** Whether each of these members sees exactly this set as alive. */
  agree(names: readonly string[]): boolean {
    const wanted = names.toSorted().join();
    return names.every((name) => this.get(name).sees('alive').join() === wanted);
  }

  /** Null: it does not arrive, or nobody is there. */
  passed(
    from: Address,
    to: Address,
    isResent = false,
  ): { readonly member: SimulatedMember; readonly delayMs: number } | null {
    const member = this.byHost.get(to.host);
    if (member === undefined || this.islands.get(from.host) !== this.islands.get(to.host)) return null;
    let delayMs = DELAY_MS_MIN + this.random() * (DELAY_MS_MAX - DELAY_MS_MIN);
    delayMs += this.options.distanceMs?.(this.at(from)?.name ?? '', member.name) ?? 0;
    for (let waitMs = RESEND_MS; this.random() < (this.options.lossRate ?? 0); waitMs *= 2) {
      if (!isResent) return null;
      delayMs += waitMs;
    }
    return { member, delayMs };
  }
}

type Process = 'runs' | 'frozen' | 'ended' | 'unplugged';

export class SimulatedMember {
  bytesOut = 0;
  bytesToOtherZones = 0;
  packetsOut = 0;
  readonly zone: string | null;
  process: Process = 'runs';
  readonly core: Gossip;
  private readonly waiting: Input[] = [];
  private alarmAtMs = Infinity;
  private isLate = false;
  /** Packets in both directions that wait while it is clogged. */
  private held: (() => void)[] | null = null;

  constructor(
    private readonly world: GossipWorld,
    readonly name: string,
    readonly address: Address,
    settings: Partial<GossipOptions>,
  ) {
    const nowMs = world.clock.nowMs;
    this.zone = zoneOf(settings.meta ?? new Uint8Array());
    this.core = new Gossip(
      {
        name,
        address,
        meta: new Uint8Array(),
        incarnation: 1000 + Math.floor(nowMs / 1000),
        random: world.random,
        ...CORE_CODECS,
        zoneOf,
        ...settings,
      },
      nowMs,
    );
  }

  /** Names of the members that it sees in this condition, including itself. */
  sees(condition: MemberView['condition']): string[] {
    const all = this.core.members(this.world.clock.nowMs);
    return all.flatMap((member) => (member.condition === condition ? [member.name] : [])).toSorted();
  }

  /** `kill -9`: its host answers that nobody listens. */
  kill(): void {
    this.process = 'ended';
  }

  /** Its host is gone, too. */
  unplug(): void {
    this.process = 'unplugged';
  }

  freeze(ms: number): void {
    this.process = 'frozen';
    this.world.clock.after(ms, () => {
      if (this.process !== 'frozen') return;
      this.process = 'runs';
      for (const input of this.waiting.splice(0)) this.give(input);
      if (this.isLate) this.give({ kind: 'alarm' });
      this.isLate = false;
    });
  }

  /** Its timers run, while no message gets in or out. */
  clog(ms: number): void {
    const held: (() => void)[] = [];
    this.held = held;
    this.world.clock.after(ms, () => {
      this.held = null;
      for (const pass of held) pass();
    });
  }

  give(input: Input): void {
    if (this.held !== null && input.kind !== 'alarm') return void this.held.push(() => this.give(input));
    if (this.process === 'frozen') {
      if (input.kind === 'alarm') this.isLate = true;
      else this.waiting.push(input);
    }
    if (this.process !== 'runs') return;
    for (const effect of this.core.step(input, this.world.clock.nowMs)) this.perform(effect);
  }

  private perform(effect: Effect): void {
    if (this.held !== null && (effect.kind === 'send' || effect.kind === 'exchange'))
      return void this.held.push(() => this.perform(effect));
    const { clock } = this.world;
    switch (effect.kind) {
      case 'arm': {
        const { atMs } = effect;
        this.alarmAtMs = atMs;
        clock.at(atMs, () => this.alarmAtMs === atMs && this.give({ kind: 'alarm' }));
        return;
      }
      case 'send': {
        const { to, messages } = effect;
        this.count(() => packetBytes(messages, false), to);
        const way = this.world.passed(this.address, to);
        if (way !== null)
          clock.after(way.delayMs, () => way.member.give({ kind: 'packet', from: this.address, messages }));
        return;
      }
      case 'knock':
        return this.knock(effect);
      case 'exchange':
        return this.exchange(effect.with, effect.isJoin);
      case 'report':
        this.world.seen.push({ atMs: clock.nowMs, by: this.name, report: effect.report });
        return;
      case 'gone':
        this.process = 'ended';
    }
  }

  private count(payloadBytes: () => number, to: Address): void {
    this.packetsOut += 1;
    if (this.world.options.countsBytes !== true) return;
    const bytes = payloadBytes() + SEAL_BYTES + HEADER_BYTES;
    this.bytesOut += bytes;
    if (this.world.at(to)?.zone !== this.zone) this.bytesToOtherZones += bytes;
  }

  private knock({ to, seq, timeLimitMs }: Extract<Effect, { kind: 'knock' }>): void {
    const { clock } = this.world;
    const way = this.world.passed(this.address, to, true);
    const isReached = way !== null && way.member.process !== 'unplugged' && 2 * way.delayMs < timeLimitMs;
    if (!isReached || way.member.process === 'frozen' || way.member.held !== null) {
      clock.after(timeLimitMs, () => this.give({ kind: 'knocked', seq, result: 'silent' }));
      return;
    }
    const result = way.member.process === 'runs' ? 'answered' : 'refused';
    clock.after(2 * way.delayMs, () => this.give({ kind: 'knocked', seq, result }));
  }

  private exchange(to: Address, isJoin: boolean): void {
    const { clock } = this.world;
    const way = this.world.passed(this.address, to, true);
    if (way === null) return;
    const knowledge = this.core.knowledge(isJoin, clock.nowMs);
    this.count(() => exchangeBytes(knowledge), to);
    const { member, delayMs } = way;
    clock.after(delayMs, () => {
      if (member.process !== 'runs' || member.held !== null) return;
      const answer = member.core.knowledge(isJoin, clock.nowMs);
      member.count(() => exchangeBytes(answer), this.address);
      member.give({ kind: 'told-all', knowledge });
      clock.after(delayMs, () => this.give({ kind: 'told-all', knowledge: answer }));
    });
  }
}
