/**
 * This file says how many requests a whole service can expect, and so finds when they have stopped. The day is cut into slots of 15 minutes. The
 * floor of a slot is the lowest number of requests in any window of 20 s within that slot. The service is expected to
 * get only as many requests as the lowest floor of the last half hour, and of this time yesterday. So the start of a
 * night, and the end of a batch or a load test, are not reported.
 */
import { STEADY } from '../policy/index.js';
import { Absence, type AbsenceRules } from './absence.js';
import type { Loss } from './loss.js';
import { findLeast } from './table.js';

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

/** The loss is measured against the requests that the service gets even at its quietest. */
export interface LostTraffic extends Loss {
  /** True if the service had been watched for a whole day, so the absence cannot be just its normal quiet evening. */
  readonly isDayKnown: boolean;
}

type RequestCount = Record<'count' | 'ms', number>;

const SLOT_MS = 900_000;
const SLOTS_MAX = 86_400_000 / SLOT_MS + 1;
const SLOTS_NEAR = STEADY.nearMs / SLOT_MS + 1;
const WINDOW_MS = findLeast('absent', 'vanished').ms;
const RULES: AbsenceRules = { form: 'absent' };

const createCount = (): RequestCount => ({ count: 0, ms: 0 });

export class Traffic {
  private window = createCount();
  private readonly absence = new Absence();
  /** At least this many requests are expected in each window. The value is not updated while a gap is in doubt. */
  private floor: number;
  private isDayKnown = false;

  constructor(readonly state: TrafficState = { floors: [], slotMs: 0 }) {
    this.floor = this.computeUsualFloor();
  }

  get loss(): LostTraffic | undefined {
    const { absence, isDayKnown } = this;
    const mayBeBeginning = absence.gap.ms >= WINDOW_MS / 2 && absence.gap.expected >= 1;
    return absence.isOpen || mayBeBeginning ? { ...absence.loss, isDayKnown } : undefined;
  }

  /**
   * Adds the requests of the last `elapsedMs`. `seenMs` is the part of that time during which members sent heartbeats.
   */
  advance(count: number, seenMs: number, elapsedMs: number): void {
    const { absence, window, state } = this;
    const wasOpen = absence.isOpen;
    window.count += count;
    window.ms += seenMs;
    state.slotMs += elapsedMs;
    absence.advance({ ms: seenMs, good: count, expected: (this.floor * seenMs) / WINDOW_MS }, RULES);
    if (!wasOpen) this.isDayKnown = state.floors.length === SLOTS_MAX;
    // A window in which the absence begins or ends holds a part of it, and must not be learned.
    if (absence.isOpen !== wasOpen) this.window = createCount();
    if (absence.isOpen && !wasOpen) this.restoreRecentFloors();
    if (this.window.ms >= WINDOW_MS) this.endWindow();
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

  /** The start of the absence has lowered the recent floors, which would make the next outage look usual. */
  private restoreRecentFloors(): void {
    const { state } = this;
    const firstRecentSlot = state.floors.length - SLOTS_NEAR;
    state.floors = state.floors.map((floor, slot) => (slot < firstRecentSlot ? floor : Math.max(floor, this.floor)));
  }

  /** During an absence, the expected number of requests is recorded, so that the outage is not learned as usual. */
  private endWindow(): void {
    const { window, absence, state } = this;
    this.window = createCount();
    this.recordWindow(absence.isOpen ? this.computeUsualFloor() : (window.count * WINDOW_MS) / window.ms);
    // An absence that lasts for hours may be the night, so it is learned after all, and is not reported again tomorrow.
    if (absence.isOpen && absence.gap.ms >= STEADY.historyMs)
      state.floors.fill(0, -Math.ceil(absence.gap.ms / SLOT_MS));
    const isInDoubt = !absence.isOpen && absence.gap.ms > 0;
    if (!isInDoubt) this.floor = this.computeUsualFloor();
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
