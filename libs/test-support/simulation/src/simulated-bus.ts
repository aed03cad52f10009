/**
 * The bus: records are published singly to partitions, and delivered in batches. A stopped bus refuses records. A
 * stalled partition accepts records but delivers none, like a broker that hangs.
 */
import { ScheduledEvent, type VirtualClock } from '@muster/testing';
import type { SimulatedBeat } from './simulated-beat.js';
import { type Link, LOST, type SimulatedNetwork } from './simulated-network.js';

export const BUS = 'bus';
export const PARTITIONS = 12;

/** Time between two fetches of the reader. Milliseconds. */
const FETCH_MS = 20;
/** A fetch that got lost is repeated after this. Milliseconds. */
const REFETCH_MS = 200;
/** Maximum undelivered records per partition. The oldest are dropped, as by retention. */
const RECORDS_MAX = 1_000_000;
/** Returned instead of a time when the bus is stopped. */
export const REFUSED = -1;

export interface SimulatedBusOptions {
  readonly clock: VirtualClock;
  readonly network: SimulatedNetwork;
  /** The reader's name in the network. */
  readonly reader: string;
  readonly deliver: (partition: number, beats: readonly SimulatedBeat[]) => void;
}

/** The records of one fetch, by partition. Instances are reused. */
class Batch extends ScheduledEvent {
  readonly beats = Array.from({ length: PARTITIONS }, (): SimulatedBeat[] | null => null);
  /** Non-empty partitions, in order of their first record. */
  readonly touched: number[] = [];
  slot = 0;

  constructor(private readonly bus: SimulatedBus) {
    super();
  }

  add(beat: SimulatedBeat, partition: number): void {
    const beats = this.beats[partition];
    if (beats !== null && beats !== undefined) {
      beats.push(beat);
      return;
    }
    // Most partitions get one record, so allocate for exactly one.
    this.beats[partition] = [beat];
    this.touched.push(partition);
  }

  happen(nowMs: number): void {
    this.bus.fetched(this, nowMs);
  }
}

export class SimulatedBus {
  private readonly batches = new Map<number, Batch>();
  /** The last batch used, cached because the next heartbeat usually goes there too. */
  private latest: Batch | null = null;
  private readonly spare: Batch[] = [];
  /** Records that could not be delivered yet, by partition. */
  private readonly backlogs: SimulatedBeat[][] = Array.from({ length: PARTITIONS }, () => []);
  private readonly stalledUntilMs = new Float64Array(PARTITIONS);
  private readonly toReader: Link;
  private awayUntilMs = 0;
  private heldUntilMs = 0;

  constructor(private readonly options: SimulatedBusOptions) {
    this.toReader = options.network.link(BUS, options.reader);
  }

  /** Takes records and delivers none for this long: one partition, or all of them. */
  stall(durationMs: number, partition?: number): void {
    const untilMs = this.options.clock.nowMs() + durationMs;
    if (partition === undefined) this.stalledUntilMs.fill(untilMs);
    else this.stalledUntilMs[partition] = untilMs;
    this.options.clock.at(untilMs, () => this.release());
  }

  /** Stops the bus for this long. Stored records are kept. */
  stop(durationMs: number): void {
    this.awayUntilMs = this.options.clock.nowMs() + durationMs;
    this.hold(this.awayUntilMs);
  }

  get isUp(): boolean {
    return this.options.clock.nowMs() >= this.awayUntilMs;
  }

  /** Returns the acknowledgement's arrival time, `LOST` if there is none, or `REFUSED` if the bus is stopped. */
  publish(beat: SimulatedBeat, partition: number, to: Link, back: Link): number {
    const { clock } = this.options;
    const nowMs = clock.nowMs();
    if (nowMs < this.awayUntilMs) return REFUSED;
    const duplicateMs = to.duplicateMs(nowMs);
    if (duplicateMs !== LOST) this.store(beat, partition, duplicateMs);
    const storedAtMs = to.arrivalMs(nowMs);
    if (storedAtMs === LOST) return LOST;
    this.store(beat, partition, storedAtMs);
    return back.arrivalMs(storedAtMs);
  }

  /** Called by a `Batch` when it is due. */
  fetched(batch: Batch, nowMs: number): void {
    this.batches.delete(batch.slot);
    if (this.latest === batch) this.latest = null;
    const arrivalMs = this.toReader.arrivalMs(nowMs);
    if (arrivalMs === LOST) this.hold(nowMs + REFETCH_MS);
    else if (arrivalMs > nowMs + REFETCH_MS) this.hold(arrivalMs);
    for (const partition of batch.touched) {
      this.deliver(partition, batch.beats[partition] ?? [], nowMs);
      // The receiver may keep the array, so do not reuse it.
      batch.beats[partition] = null;
    }
    batch.touched.length = 0;
    this.spare.push(batch);
  }

  private store(beat: SimulatedBeat, partition: number, atMs: number): void {
    const slot = Math.ceil(atMs / FETCH_MS);
    if (this.latest?.slot !== slot) this.latest = this.batches.get(slot) ?? this.begin(slot);
    this.latest.add(beat, partition);
  }

  private begin(slot: number): Batch {
    const batch = this.spare.pop() ?? new Batch(this);
    batch.slot = slot;
    this.batches.set(slot, batch);
    this.options.clock.plan(slot * FETCH_MS, batch);
    return batch;
  }

  /** Delivers nothing until then. */
  private hold(untilMs: number): void {
    if (untilMs <= this.heldUntilMs) return;
    this.heldUntilMs = untilMs;
    this.options.clock.at(untilMs, () => this.release());
  }

  private release(): void {
    const nowMs = this.options.clock.nowMs();
    for (let partition = 0; partition < PARTITIONS; partition++)
      if ((this.backlogs[partition]?.length ?? 0) > 0) this.deliver(partition, [], nowMs);
  }

  private deliver(partition: number, beats: readonly SimulatedBeat[], nowMs: number): void {
    const backlog = this.backlogs[partition] ?? [];
    if (nowMs < this.heldUntilMs || nowMs < (this.stalledUntilMs[partition] ?? 0)) {
      for (const beat of beats) backlog.push(beat);
      if (backlog.length > RECORDS_MAX) backlog.splice(0, backlog.length - RECORDS_MAX);
      return;
    }
    if (backlog.length === 0) return this.options.deliver(partition, beats);
    this.backlogs[partition] = [];
    this.options.deliver(partition, [...backlog, ...beats]);
  }
}
