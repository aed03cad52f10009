/** Reads from a coordinator's events how the status of members has changed. */
import { eventPageSchema, type MemberStatus } from '@muster/contracts';
import type { Seat } from '@muster/test-cluster';
import { printLine } from '../progress.js';

export interface Transition {
  readonly nodeId: string;
  readonly to: MemberStatus;
  readonly reason: string;
  /** When the coordinator has made the change. */
  readonly atUnixMs: number;
}

export class Transitions {
  readonly all: Transition[] = [];

  private constructor(
    private readonly url: string,
    private since: number,
  ) {}

  static async fromNow(seat: Seat): Promise<Transitions> {
    const answer = await fetch(`${seat.url}/raft/status`);
    return new Transitions(seat.url, ((await answer.json()) as { appliedIndex: number }).appliedIndex);
  }

  /** Adds the changes since the last call. */
  async read(): Promise<void> {
    for (;;) {
      const answer = await fetch(`${this.url}/cluster/events?since=${this.since}&limit=1000&format=json`);
      // A coordinator that is overloaded refuses reads, and the next call catches up.
      if (answer.status === 503) return void (await answer.arrayBuffer());
      const { events, nextSince, missingUpToIndex } = eventPageSchema.parse(await answer.json());
      if (missingUpToIndex !== null) printLine('scale: more changes than a coordinator keeps; the count is too low');
      if (events.length === 0) return;
      for (const { data, time } of events)
        if ('member' in data && 'to' in data && data.from !== data.to) {
          const { nodeId, reason } = data.member;
          this.all.push({ nodeId, to: data.to, reason, atUnixMs: Date.parse(time) });
        }
      this.since = nextSince;
    }
  }

  /** Lists the first change of each member among those that `isWanted` accepts. */
  firsts(isWanted: (transition: Transition) => boolean): Transition[] {
    return [...Map.groupBy(this.all.filter(isWanted), ({ nodeId }) => nodeId).values()].map(([first]) => first!);
  }
}
