/** All other known members, in a probe order that is reshuffled regularly. */
import type { Entry } from './timer-queue.js';
import type { Coordinate } from './coordinates.js';
import type { Due } from './due.js';
import type { Address, Alive, Condition } from './message.js';

export interface Suspicion {
  /** Who suspects it, as far as we know. */
  readonly by: Set<string>;
  readonly sinceMs: number;
  end: Entry<Due>;
}

export interface Member {
  readonly name: string;
  address: Address;
  meta: Uint8Array;
  zone: string | null;
  /** Its network coordinate and our latest round-trip times to it; null until an ack brought one. */
  path: { readonly coordinate: Coordinate; readonly samplesMs: readonly number[] } | null;
  versions: readonly number[];
  incarnation: number;
  condition: Condition;
  /** Since when it is in this condition. */
  sinceMs: number;
  /** When it last answered us, or was first discovered. */
  lastSeenMs: number;
  suspicion: Suspicion | null;
  /** A later process of its name at another address, which takes over when this one is gone. */
  successor: Alive | null;
  /** It said that it is about to leave. */
  isLeaving: boolean;
  /** Lamport time of its latest intent. */
  intentTime: number;
}

export const isLive = ({ condition }: Member): boolean => condition === 'alive' || condition === 'suspect';

export class Members {
  /** Grows whenever the set of live members or one of their zones changes. */
  version = 0;
  private readonly byName = new Map<string, Member>();
  private readonly order: Member[] = [];
  private next = 0;
  private live = 0;

  constructor(private readonly random: () => number) {}

  get size(): number {
    return this.byName.size;
  }

  /** Alive or suspect. Count. */
  get liveCount(): number {
    return this.live;
  }

  get(name: string): Member | undefined {
    return this.byName.get(name);
  }

  all(): readonly Member[] {
    return this.order;
  }

  /** Inserts at a random position, so that new members are not all probed last. */
  add(member: Member): void {
    this.byName.set(member.name, member);
    const at = Math.floor(this.random() * (this.order.length + 1));
    const displaced = this.order[at];
    this.order[at] = member;
    if (displaced !== undefined) this.order.push(displaced);
    if (isLive(member)) this.live += 1;
    this.version += 1;
  }

  remove(member: Member): void {
    this.byName.delete(member.name);
    this.order.splice(this.order.indexOf(member), 1);
    if (isLive(member)) this.live -= 1;
  }

  become(member: Member, condition: Condition, nowMs: number): void {
    const before = isLive(member) ? 1 : 0;
    member.condition = condition;
    member.sinceMs = nowMs;
    this.live += (isLive(member) ? 1 : 0) - before;
    if (isLive(member) !== (before === 1)) this.version += 1;
  }

  moveTo(member: Member, zone: string | null): void {
    if (zone !== member.zone) this.version += 1;
    member.zone = zone;
  }

  /**
   * The next member to probe; null if no live one fits. Reshuffles each round, unless `isEvenly` asks for evenly spaced
   * probes of each member.
   */
  nextLive(isEvenly: boolean, fits: (member: Member) => boolean): Member | null {
    if (this.live === 0) return null;
    // The rest of this round and the whole next one include every member.
    for (let left = 2 * this.order.length; left > 0; left -= 1) {
      if (this.next >= this.order.length) {
        if (!isEvenly) this.shuffle();
        this.next = 0;
      }
      const member = this.order[this.next];
      this.next += 1;
      if (member !== undefined && isLive(member) && fits(member)) return member;
    }
    return null;
  }

  /** Picks up to `count` distinct members that fit, at random. */
  pick(count: number, fits: (member: Member) => boolean): Member[] {
    const { length } = this.order;
    const picked = new Set<Member>();
    // Sample first, which is fast unless few members fit. Otherwise, or in a small cluster, scan them all.
    for (
      let tries = 0;
      tries < Math.max(3 * count, length / 4) && picked.size < count && length > 3 * count;
      tries += 1
    ) {
      const member = this.order[Math.floor(this.random() * length)];
      if (member !== undefined && fits(member)) picked.add(member);
    }
    if (picked.size === count) return [...picked];
    const start = Math.floor(this.random() * length);
    const rest = [...this.order.slice(start), ...this.order.slice(0, start)].filter(
      (member) => !picked.has(member) && fits(member),
    );
    while (picked.size < count && rest.length > 0) {
      const [member] = rest.splice(Math.floor(this.random() * rest.length), 1);
      if (member !== undefined) picked.add(member);
    }
    return [...picked];
  }

  private shuffle(): void {
    for (let at = this.order.length - 1; at > 0; at -= 1) {
      const other = Math.floor(this.random() * (at + 1));
      const [one, two] = [this.order[at], this.order[other]];
      if (one === undefined || two === undefined) continue;
      this.order[at] = two;
      this.order[other] = one;
    }
  }
}
