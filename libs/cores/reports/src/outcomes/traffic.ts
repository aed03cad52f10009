/**
 * Whether the steady requests of a service have stopped. It expects no more than the service has had at its quietest:
 * in the last half hour, and at this time yesterday. So nights, batches and load tests end in silence.
 */
import { HANDFUL, STEADY, VANISHED } from '../policy.js';
import { hasVanished, isFarBelow } from './chance.js';

/** What outlives a restart. */
export interface TrafficState {
  /** For each slot of the last day, the oldest first: the fewest requests in a window. The last slot is under way. */
  floors: number[];
  /** The age of the last slot. */
  slotMs: number;
}

export interface Absence {
  readonly sinceMs: number;
  /** The requests since then, and the fewest that would have been usual. */
  readonly count: number;
  readonly expected: number;
  /** The service had been watched for a day, so this is not how its evenings are. */
  readonly isDayKnown: boolean;
  readonly isLasting: boolean;
}

const SLOT_MS = 900_000;
const SLOTS_MAX = 86_400_000 / SLOT_MS + 1;
const SLOTS_NEAR = STEADY.nearMs / SLOT_MS + 1;
const WINDOW_MS = VANISHED.trafficMs;

export class Traffic {
  private window = { count: 0, ms: 0 };
  private gap = { count: 0, ms: 0 };
  /** For a window. It stands still during a gap. */
  private floor: number;
  private isAbsent = false;
  private isDayKnown = false;

  constructor(readonly state: TrafficState = { floors: [], slotMs: 0 }) {
    this.floor = this.usualFloor;
  }

  get absence(): Absence | undefined {
    const { gap, expected, isAbsent, isDayKnown } = this;
    const isSeen = isAbsent || (gap.ms >= WINDOW_MS / 2 && expected >= 1);
    return isSeen ? { sinceMs: gap.ms, count: gap.count, expected, isDayKnown, isLasting: isAbsent } : undefined;
  }

  /** `seenMs`: the part of `elapsedMs` in which members have reported. */
  advance(count: number, seenMs: number, elapsedMs: number): void {
    const { gap, window, state } = this;
    for (const one of [gap, window]) {
      one.count += count;
      one.ms += seenMs;
    }
    state.slotMs += elapsedMs;
    if (window.ms >= WINDOW_MS) this.endWindow();
    if (this.isAbsent) return;
    this.isDayKnown = state.floors.length === SLOTS_MAX;
    if (gap.count >= STEADY.share * this.expected) this.gap = { count: 0, ms: 0 };
    if (this.gap.ms < WINDOW_MS || !hasVanished(gap.count, this.expected)) return;
    [this.isAbsent, this.window] = [true, { count: 0, ms: 0 }];
    // An outage must not excuse the next one.
    state.floors = state.floors.map((one, at, { length }) =>
      at < length - SLOTS_NEAR ? one : Math.max(one, this.floor),
    );
  }

  private get expected(): number {
    return (this.floor * this.gap.ms) / WINDOW_MS;
  }

  /** On the first day, any hour may be the quiet one. */
  private get usualFloor(): number {
    const { floors } = this.state;
    if (floors.length * SLOT_MS <= STEADY.historyMs) return 0;
    const near = floors.length < SLOTS_MAX ? floors : [...floors.slice(0, SLOTS_NEAR), ...floors.slice(-SLOTS_NEAR)];
    return Math.min(...near);
  }

  private endWindow(): void {
    const { state, window, isAbsent } = this;
    const seen = (window.count * WINDOW_MS) / window.ms;
    const count = isAbsent ? this.usualFloor : seen;
    const passed = Math.min(SLOTS_MAX, Math.floor(state.slotMs / SLOT_MS));
    // The first windows of a process hold its start. A slot without heartbeats has had no requests.
    if (passed > 0)
      state.floors = [...state.floors, ...Array.from({ length: passed - 1 }, () => 0), count].slice(-SLOTS_MAX);
    else if (state.floors.length > 0) state.floors.push(Math.min(count, state.floors.pop() ?? count));
    state.slotMs %= SLOT_MS;
    // What lasts for hours may be the night, and is not reported again tomorrow.
    if (isAbsent && this.gap.ms >= STEADY.historyMs) state.floors.fill(0, -Math.ceil(this.gap.ms / SLOT_MS));
    this.window = { count: 0, ms: 0 };
    if (isAbsent && seen >= HANDFUL && !isFarBelow(seen, count))
      [this.isAbsent, this.gap] = [false, { count: 0, ms: 0 }];
    if (!this.isAbsent && !isFarBelow(this.gap.count, this.expected)) this.floor = this.usualFloor;
  }
}
