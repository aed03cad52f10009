/**
 * A discrete-event clock in whole milliseconds. Events with the same time run in the order in which they were planned,
 * so a run depends only on its seed.
 *
 * Near events are in a timing wheel, later ones in a heap. An event is itself a node of its slot's list, so planning it
 * again allocates nothing.
 */

/** An event. It must not be scheduled again before it has run. */
export abstract class ScheduledEvent {
  /** The next event of the same millisecond; set by the clock. */
  next: ScheduledEvent | null = null;
  /** Set by the clock while the event is in the heap. */
  dueAtMs = 0;
  order = 0;

  abstract happen(nowMs: number): void;
}

export interface Planned {
  cancel(): void;
}

class Once extends ScheduledEvent implements Planned {
  constructor(private run: (() => void) | null) {
    super();
  }

  happen(): void {
    const { run } = this;
    this.run = null;
    run?.();
  }

  cancel(): void {
    this.run = null;
  }
}

/** Slots of the wheel. Milliseconds, a power of two. */
const WHEEL_MS = 8192;
const SLOT = WHEEL_MS - 1;
const EMPTY_WHEEL = Array.from({ length: WHEEL_MS }, (): ScheduledEvent | null => null);

export class VirtualClock {
  /** Number of events run so far. */
  steps = 0;
  private readonly heads = EMPTY_WHEEL.slice();
  private readonly tails = EMPTY_WHEEL.slice();
  private readonly later: ScheduledEvent[] = [];
  /** Due time of the heap's first event. */
  private laterAtMs = Infinity;
  private order = 0;
  private now = 0;
  private hasPromises = false;

  nowMs(): number {
    return this.now;
  }

  /** Schedules an event, rounding up to a whole millisecond. A past time means now. */
  plan(atMs: number, happening: ScheduledEvent): void {
    const dueAtMs = Math.max(this.now, Math.ceil(atMs));
    if (dueAtMs - this.now < WHEEL_MS) return this.append(dueAtMs & SLOT, happening);
    happening.dueAtMs = dueAtMs;
    happening.order = this.order++;
    this.push(happening);
    this.laterAtMs = Math.min(this.laterAtMs, dueAtMs);
  }

  at(atMs: number, run: () => void): Planned {
    const once = new Once(run);
    this.plan(atMs, once);
    return once;
  }

  after(delayMs: number, run: () => void): Planned {
    return this.at(this.now + delayMs, run);
  }

  /** Runs everything that is due up to then. For worlds without promises. */
  runUntil(untilMs: number): void {
    if (!this.advance(untilMs)) throw new Error('code with promises runs in this world: use settleUntil');
  }

  /**
   * Like `runUntil`, but runs all promise callbacks after each event that called `expectPromises`. If that was the last
   * one of its millisecond, it then awaits `beforeNext`.
   */
  async settleUntil(untilMs: number, beforeNext?: () => Promise<void>): Promise<void> {
    // A `nextTick` requested from a microtask runs only after the microtask queue has drained.
    await Promise.resolve();
    while (!this.advance(untilMs)) {
      await new Promise((drained) => process.nextTick(drained));
      if (beforeNext !== undefined && this.heads[this.now & SLOT] === null) await beforeNext();
      this.hasPromises = false;
    }
  }

  /** The current event may settle promises: their callbacks must run before the next event. */
  expectPromises(): void {
    this.hasPromises = true;
  }

  /** False when it stopped early for promise callbacks. */
  private advance(untilMs: number): boolean {
    const { heads } = this;
    if (this.hasPromises) return false;
    for (;;) {
      if (this.laterAtMs - this.now < WHEEL_MS) this.takeLater();
      const slot = this.now & SLOT;
      // An event may plan more for the same millisecond: the list grows while it is walked.
      for (let first = heads[slot] ?? null; first !== null; first = heads[slot] ?? null) {
        this.take(slot, first);
        if (this.hasPromises) return false;
      }
      if (this.now >= untilMs) return true;
      const lastMs = Math.min(untilMs, this.laterAtMs - SLOT);
      let nextMs = this.now + 1;
      while (nextMs < lastMs && heads[nextMs & SLOT] === null) nextMs += 1;
      this.now = nextMs;
    }
  }

  private take(slot: number, first: ScheduledEvent): void {
    this.heads[slot] = first.next;
    if (first.next === null) this.tails[slot] = null;
    first.next = null;
    this.steps += 1;
    first.happen(this.now);
  }

  private append(slot: number, happening: ScheduledEvent): void {
    const tail = this.tails[slot];
    if (tail === null || tail === undefined) this.heads[slot] = happening;
    else tail.next = happening;
    this.tails[slot] = happening;
  }

  /** Moves events that are now in range from the heap to the wheel, ahead of newer ones for the same time. */
  private takeLater(): void {
    const { later } = this;
    for (let first = later[0]; first !== undefined && first.dueAtMs - this.now < WHEEL_MS; first = later[0]) {
      this.pop();
      this.append(first.dueAtMs & SLOT, first);
    }
    this.laterAtMs = later[0]?.dueAtMs ?? Infinity;
  }

  private push(happening: ScheduledEvent): void {
    const { later } = this;
    let at = later.length;
    later.push(happening);
    while (at > 0) {
      const parentAt = (at - 1) >>> 1;
      const parent = later[parentAt];
      if (parent === undefined || !isBefore(happening, parent)) break;
      later[at] = parent;
      at = parentAt;
    }
    later[at] = happening;
  }

  private pop(): void {
    const { later } = this;
    const last = later.pop();
    if (last === undefined || later.length === 0) return;
    let at = 0;
    for (;;) {
      const left = later[2 * at + 1];
      const right = later[2 * at + 2];
      if (left === undefined) break;
      const isRight = right !== undefined && isBefore(right, left);
      const child = isRight ? right : left;
      if (!isBefore(child, last)) break;
      later[at] = child;
      at = 2 * at + (isRight ? 2 : 1);
    }
    later[at] = last;
  }
}

function isBefore(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.dueAtMs < b.dueAtMs || (a.dueAtMs === b.dueAtMs && a.order < b.order);
}
