/** Sends the main thread's heartbeats by the bus, if the agent has one, and counts the results. */
import { messageOf } from '@muster/base';
import type { Beat } from '@muster/contracts';
import type { SharedCounters } from '../runtime/shared-counters.js';
import type { AgentMetrics } from './agent-metrics.js';
import type { BusLane } from './bus-lane.js';

export class BusSender {
  /** True once the bus has taken a heartbeat. */
  hasSent = false;

  constructor(
    private readonly lane: BusLane | null,
    private readonly metrics: AgentMetrics,
    private readonly shared: SharedCounters,
  ) {}

  /** Returns null on success, and otherwise the reason for the failure. */
  async send(beat: Beat): Promise<string | null> {
    if (this.lane === null) return 'there is no bus';
    try {
      await this.lane.sendBeat(beat, this.shared.get('compactBeats') === 1);
      this.metrics.sentByBus();
      this.hasSent = true;
      return null;
    } catch (error) {
      this.metrics.failedByBus();
      return messageOf(error);
    }
  }
}
