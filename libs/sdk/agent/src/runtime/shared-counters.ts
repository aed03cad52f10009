/**
 * Holds counters in shared memory, which the main thread and the worker can each read while the other is stalled.
 *
 * The counters need no messages, so nothing queues up for a frozen main loop, and they survive the death of a worker.
 */
const SLOTS = [
  /** `mainMark` says when the main loop last moved. See `markAt`. */
  'mainMark',
  /** `mainIdleMs` is the main loop's total idle time at that mark. The number wraps around. */
  'mainIdleMs',
  /** `seq` is the sequence number of the latest heartbeat. */
  'seq',
  /** `incarnationSettled` is 1 once the cluster has said which incarnation of this node it knows. */
  'incarnationSettled',
  /** `laneInUse` says what carries the heartbeats: 0 for nothing, 1 for the bus, and 2 for the direct lanes. */
  'laneInUse',
  /** `lanesOpen` counts the direct lanes that are open. */
  'lanesOpen',
  /** `lanesWanted` counts the direct lanes that should be open. */
  'lanesWanted',
  /** `isDirect` is 1 while lanes are open, and a gateway relays none of them. */
  'isDirect',
  /** `compactBeats` is 1 while the coordinators ask for the compact heartbeat format on the bus. */
  'compactBeats',
  /** `kafkaAllowed` is 1 once the coordinators have said that they read the topics of `heartbeat.kafka`. */
  'kafkaAllowed',
  'laneOpens',
  'sentDirect',
  'failedDirect',
  'missed',
  'laneMessagesDropped',
  /**
   * `probePort` keeps the number of the probe port, so that a new worker listens on the same port as the old worker.
   */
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

  /** Adds to a counter, and returns its new value. */
  add(slot: Slot, by = 1): number {
    return Atomics.add(this.numbers, INDEX.get(slot) as number, by) + by;
  }
}
