/** The lane through the message bus: one record per beat, keyed by node, under a time limit. */
import { systemTimers, type Timers, withinMsOrThrow } from '@muster/base';
import { type Beat, encodeBeat, encodeCompactBeat, HEARTBEATS_TOPIC, type MessageBus } from '@muster/contracts';

/** With this many publishes in flight, the bus counts as stuck. */
const UNDERWAY_MAX = 3;

export class BusLane {
  private underway = 0;

  constructor(
    private readonly bus: Pick<MessageBus, 'publish'>,
    /** After this time the beat takes the direct lanes, although the bus may still deliver it. Milliseconds, > 0. */
    private readonly timeLimitMs: number,
    private readonly timers: Timers = systemTimers,
  ) {}

  /** Resolves when the bus has the beat; rejects when it does not take it in time. */
  async sendBeat(beat: Beat, isCompact = false): Promise<void> {
    if (this.underway >= UNDERWAY_MAX) throw new Error(`${this.underway} beats wait for the bus already`);
    const late = (): Error => new Error(`the bus took longer than ${this.timeLimitMs} ms`);
    const published = this.publish(beat, isCompact ? encodeCompactBeat : encodeBeat);
    await withinMsOrThrow(published, this.timeLimitMs, late, this.timers);
  }

  /** Frees its in-flight slot on any failure, including an encoding error. */
  private async publish(beat: Beat, encode: typeof encodeBeat): Promise<void> {
    this.underway += 1;
    try {
      await this.bus.publish(HEARTBEATS_TOPIC.name, [{ key: beat.nodeId, value: encode(beat) }]);
    } finally {
      this.underway -= 1;
    }
  }
}
