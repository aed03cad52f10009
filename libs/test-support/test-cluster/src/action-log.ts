/** Follows the log of changes at any coordinator, and reports its operator actions to the ledger. */
import { type ClusterEvent, clusterEventSchema, isMemberEvent } from '@muster/contracts';
import { z } from 'zod';
import type { ActionLedger } from './action-ledger.js';

const eventPageSchema = z.object({
  events: z.array(clusterEventSchema),
  nextSince: z.number(),
  missingUpToIndex: z.number().nullable(),
});
const ASK_MS_MAX = 1000;
const PAGE_MAX = 1000;

export class ActionLog {
  private readUpTo = 0;
  private reading: Promise<void> = Promise.resolve();

  /** `onEvent` gets every change, once and in order. */
  constructor(
    private readonly ledger: ActionLedger,
    private readonly onEvent: (event: ClusterEvent) => void,
  ) {}

  /** Reads what that coordinator knows (`stale`), or all committed changes. */
  read(url: string, consistency: 'stale' | 'linearizable'): Promise<void> {
    // Serialised: concurrent reads of one page would report its events twice.
    const next = this.reading.then(() => this.readOn(url, consistency));
    this.reading = next.catch(() => undefined);
    return next;
  }

  private async readOn(url: string, consistency: string): Promise<void> {
    for (;;) {
      const answer = await fetch(
        `${url}/cluster/events?format=json&limit=${PAGE_MAX}&since=${this.readUpTo}&consistency=${consistency}`,
        { signal: AbortSignal.timeout(ASK_MS_MAX) },
      );
      const { events, nextSince, missingUpToIndex } = eventPageSchema.parse(await answer.json());
      if (missingUpToIndex !== null && this.readUpTo > 0) this.ledger.missed(missingUpToIndex, this.readUpTo);
      for (const event of events) {
        this.onEvent(event);
        const mark = isMemberEvent(event) ? /^(?:un)?cordoned by (\S+)$/.exec(event.data.update ?? '')?.[1] : undefined;
        if (mark !== undefined && isMemberEvent(event)) this.ledger.note(mark, event.data.member.index);
      }
      if (nextSince === this.readUpTo) return;
      this.readUpTo = nextSince;
    }
  }
}
