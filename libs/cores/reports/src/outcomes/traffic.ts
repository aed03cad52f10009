/**
 * This file decides whether the steady requests of a service have stopped. The day is cut into slots of 15 minutes. The
 * floor of a slot is the lowest number of requests in any window of 20 s within that slot. The service is expected to
 * get only as many requests as the lowest floor of the last half hour, and of this time yesterday. So the start of a
 * night, and the end of a batch or a load test, are not reported.
 */
import { HANDFUL, STEADY, VANISHED } from '../policy.js';
import { hasVanished, isFarBelow } from './chance.js';

/** This part of `Traffic` is saved, so that it survives a restart of the coordinator. */
export interface TrafficState {
  /**
   * For each 15-minute slot of the last day, this list holds the lowest number of requests in any window of that slot.
   * The oldest slot comes first, and the last slot is still in progress.
   */
  floors: number[];
  /** This is the time since the current slot began. */
  slotMs: number;
}

/** An absence is a time during which a service gets far fewer requests than it gets even at its quietest. */
export interface Absence {
  readonly sinceMs: number;
  /** Counts the requests that have arrived since the absence began. */
  readonly count: number;
  /** At least this many requests would usually have arrived in the time since the absence began. */
  readonly expected: number;
  /** True if the service had been watched for a whole day, so the absence cannot be just its normal quiet evening. */
  readonly isDayKnown: boolean;
  readonly isLasting: boolean;
}

type RequestCount = Record<'count' | 'ms', number>;

const SLOT_MS = 900_000;
const SLOTS_MAX = 86_400_000 / SLOT_MS + 1;
const SLOTS_NEAR = STEADY.nearMs / SLOT_MS + 1;
const WINDOW_MS = VANISHED.trafficMs;

const createCount = (): RequestCount => ({ count: 0, ms: 0 });

export class Traffic {
  private window = createCount();
  /** The gap counts the requests and the time since the traffic fell far below the expected rate. */
  private gap = createCount();
  /** At least this many requests are expected in each window. The value is not updated while traffic is missing. */
  private floor: number;
  private isAbsent = false;
  private isDayKnown = false;

  constructor(readonly state: TrafficState = { floors: [], slotMs: 0 }) {
    this.floor = this.computeUsualFloor();
  }

  get absence(): Absence | undefined {
    const { gap, expectedInGap: expected, isAbsent, isDayKnown } = this;
    const mayBeBeginning = gap.ms >= WINDOW_MS / 2 && expected >= 1;
    if (!isAbsent && !mayBeBeginning) return undefined;
    return { sinceMs: gap.ms, count: gap.count, expected, isDayKnown, isLasting: isAbsent };
  }

  /**
   * Adds the requests of the last `elapsedMs`. `seenMs` is the part of that time during which members sent heartbeats.
   */
  advance(count: number, seenMs: number, elapsedMs: number): void {
    const { gap, window, state } = this;
    gap.count += count;
    gap.ms += seenMs;
    window.count += count;
    window.ms += seenMs;
    state.slotMs += elapsedMs;
    if (window.ms >= WINDOW_MS) this.endWindow();
    if (this.isAbsent) return;
    this.isDayKnown = state.floors.length === SLOTS_MAX;
    if (gap.count >= STEADY.share * this.expectedInGap) this.gap = createCount();
    if (this.gap.ms >= WINDOW_MS && hasVanished(gap.count, this.expectedInGap)) this.beginAbsence();
  }

  private get expectedInGap(): number {
    return (this.floor * this.gap.ms) / WINDOW_MS;
  }

  private computeUsualFloor(): number {
    const { floors } = this.state;
    if (floors.length * SLOT_MS <= STEADY.historyMs) return 0;
    // During the first day, the lowest floor of all slots is used, because it is not yet known which hours are quiet.
    if (floors.length < SLOTS_MAX) return Math.min(...floors);
    const yesterdayFloors = floors.slice(0, SLOTS_NEAR);
    const recentFloors = floors.slice(-SLOTS_NEAR);
    return Math.min(...yesterdayFloors, ...recentFloors);
  }

  private beginAbsence(): void {
    const { state } = this;
    this.isAbsent = true;
    this.window = createCount();
    // The lowest request counts of the recent slots are raised back to the expected count, so that this outage does not
    // make the next outage look usual.
    const firstRecentSlot = state.floors.length - SLOTS_NEAR;
    state.floors = state.floors.map((floor, slot) => (slot < firstRecentSlot ? floor : Math.max(floor, this.floor)));
  }

  private endWindow(): void {
    const { window, isAbsent } = this;
    this.window = createCount();
    const seenCount = (window.count * WINDOW_MS) / window.ms;
    if (isAbsent) this.followAbsence(seenCount);
    else this.recordWindow(seenCount);
    if (!this.isAbsent && !isFarBelow(this.gap.count, this.expectedInGap)) this.floor = this.computeUsualFloor();
  }

  /**
   * Ends the absence if traffic has returned. During the absence, the expected number of requests is recorded instead
   * of the real number, so that the outage is not learned as usual.
   */
  private followAbsence(seenCount: number): void {
    const { gap, state } = this;
    const usualFloor = this.computeUsualFloor();
    this.recordWindow(usualFloor);
    // An absence that lasts for hours may be the night, so it is learned after all, and is not reported again tomorrow.
    if (gap.ms >= STEADY.historyMs) state.floors.fill(0, -Math.ceil(gap.ms / SLOT_MS));
    const hasReturned = seenCount >= HANDFUL && !isFarBelow(seenCount, usualFloor);
    if (!hasReturned) return;
    this.isAbsent = false;
    this.gap = createCount();
  }

  private recordWindow(count: number): void {
    const { state } = this;
    const passedSlots = Math.min(SLOTS_MAX, Math.floor(state.slotMs / SLOT_MS));
    state.slotMs %= SLOT_MS;
    if (passedSlots > 0) {
      // A slot that passed without any heartbeat is recorded as having had no requests.
      const silentSlots = Array.from({ length: passedSlots - 1 }, () => 0);
      state.floors = [...state.floors, ...silentSlots, count].slice(-SLOTS_MAX);
      return;
    }
    // Nothing is recorded during the very first slot, because its windows include the startup of the service.
    const currentFloor = state.floors.pop();
    if (currentFloor !== undefined) state.floors.push(Math.min(count, currentFloor));
  }
}
