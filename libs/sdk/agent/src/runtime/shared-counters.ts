/**
 * Counters that the main thread and the worker can both read, even while the other is stalled.
 *
 * They need no messages, so nothing queues up for a frozen main loop, and they survive the death of a worker.
 */
const SLOTS = [
  /** When the main loop last moved; see `markAt`. */
  'mainMark',
  /** How long the main loop had waited for input by then, since its start. It wraps around. */
  'mainIdleMs',
  /** Sequence number of the latest beat. */
  'seq',
  /** 1 once the cluster has reported its known incarnation. */
  'incarnationSettled',
  /** The lane that carries beats: 0 none, 1 bus, 2 direct. */
  'laneInUse',
  /** Direct lanes that are open. */
  'lanesOpen',
  /** Direct lanes that should be open. */
  'lanesWanted',
  /** 1 while the coordinators ask for compact beats on the bus. */
  'compactBeats',
  'laneOpens',
  'sentDirect',
  'failedDirect',
  'missed',
  'laneMessagesDropped',
  /** Port that probes are answered on, so that a new worker takes the old one's. */
  'probePort',
  'probesServed',
  'probesMade',
  'probesDeclined',
  'mainLagMs',
  'logsTaken',
] as const;
export type Slot = (typeof SLOTS)[number];

const INDEX = new Map<Slot, number>(SLOTS.map((slot, index) => [slot, index]));

export class SharedCounters {
  private readonly numbers: Int32Array;

  constructor(readonly buffer = new SharedArrayBuffer(SLOTS.length * Int32Array.BYTES_PER_ELEMENT)) {
    this.numbers = new Int32Array(buffer);
  }

  get(slot: Slot): number {
    return Atomics.load(this.numbers, INDEX.get(slot) as number);
  }

  set(slot: Slot, value: number): void {
    Atomics.store(this.numbers, INDEX.get(slot) as number, value);
  }

  /** Returns the new value. */
  add(slot: Slot, by = 1): number {
    return Atomics.add(this.numbers, INDEX.get(slot) as number, by) + by;
  }
}
