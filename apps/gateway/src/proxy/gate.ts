/** Admits requests by the rules of `Admission`, and names the limit behind each refusal. */
import { getHeapStatistics } from 'node:v8';
import type { ShedReason } from '@muster/contracts';
import { Admission, FairPool, type Places, placesFor, type Ticket } from '@muster/routing';
import { openFilesMax } from '@muster/service-host';
import { memoryLimitBytes } from '@muster/service-host/memory';
import { Occupancy, type SharedCounts } from './occupancy.js';

export interface GateLimits {
  /** What the resources of the process allow. It applies where no limit is set. */
  readonly places: Pick<Places, 'count' | 'bound'> & Partial<Places>;
  readonly inflightMax?: number | undefined;
  readonly streamsMax?: number | undefined;
  readonly connectionsPerMember?: number | undefined;
  readonly threadCount?: number;
}

/** Why the gateway fails a request itself. */
export interface Shortage {
  readonly reason: ShedReason;
  /** The number that was reached, if the reason has one. */
  readonly limit?: number | undefined;
}

/** An event loop that is busier than this makes every member look slow. */
const SATURATED_SHARE = 0.95;
const LOOP_PERIOD_MS = 1000;

export const ownPlaces = (): Places =>
  placesFor({
    memoryBytes: memoryLimitBytes(),
    heapBytes: getHeapStatistics().heap_size_limit,
    openFilesMax: openFilesMax(),
  });

export class Gate {
  /** For a stream that gets no place. */
  readonly streamShortage: Shortage;
  /** The further places of a request with a slow reader. A limit that an operator has set counts requests alone. */
  readonly bufferPlaces: number;
  private readonly requestShortage: Shortage;
  private readonly admission: Admission;
  private loop = { usage: performance.eventLoopUtilization(), atMs: 0, isSaturated: false };

  constructor(limits: GateLimits, shared?: SharedCounts) {
    const { places, inflightMax, streamsMax, connectionsPerMember, threadCount } = limits;
    const shortageOf = (set: number | undefined, reason: ShedReason): Shortage =>
      set !== undefined || places.bound === 'ceiling'
        ? { reason, limit: set ?? places.count }
        : { reason: places.bound, limit: places.count };
    this.requestShortage = shortageOf(inflightMax, 'inflight-max');
    this.streamShortage = shortageOf(streamsMax, 'streams-max');
    this.bufferPlaces = inflightMax === undefined ? (places.forBuffers ?? 0) : 0;
    const poolOf = (size = places.count, cell?: SharedArrayBuffer): FairPool =>
      new FairPool(size, new Occupancy(cell), threadCount);
    this.admission = new Admission({
      requests: poolOf(inflightMax, shared?.requests),
      // Requests and streams take the same memory, so they share their places unless an operator limits either.
      streams: (inflightMax ?? streamsMax) === undefined ? undefined : poolOf(streamsMax, shared?.streams),
      isAdaptive: connectionsPerMember === undefined,
    });
  }

  admit(service: string, route: string, nowMs: number): Ticket | Shortage {
    const verdict = this.admission.admit(service, route, nowMs);
    if (typeof verdict !== 'string') return verdict;
    if (verdict === 'full') return this.requestShortage;
    if (verdict === 'hung') return { reason: 'service-hung' };
    return { reason: this.isLoopSaturated(nowMs) ? 'cpu' : 'service-overloaded' };
  }

  private isLoopSaturated(nowMs: number): boolean {
    if (nowMs - this.loop.atMs >= LOOP_PERIOD_MS) {
      const usage = performance.eventLoopUtilization();
      const isSaturated = performance.eventLoopUtilization(usage, this.loop.usage).utilization > SATURATED_SHARE;
      this.loop = { usage, atMs: nowMs, isSaturated };
    }
    return this.loop.isSaturated;
  }
}
