/** Tracks operations that the brokers refuse, until they succeed, for readiness checks. */
import type { BusRefusal, BusStatus } from '@muster/contracts';

export class Refusals {
  readonly #known = new Map<string, BusRefusal>();

  note(action: BusRefusal['action'], topics: readonly string[], reason: string): void {
    for (const topic of topics) this.#known.set(`${action} ${topic}`, { action, topic, reason });
  }

  clear(action: BusRefusal['action'], topics: readonly string[]): void {
    if (this.#known.size > 0) for (const topic of topics) this.#known.delete(`${action} ${topic}`);
  }

  /** Adds the current refusals to a status. */
  in(status: BusStatus): BusStatus {
    return this.#known.size === 0 ? status : { ...status, refusals: [...this.#known.values()] };
  }
}

/** Why a service that needs these topics cannot do its work; empty when nothing is refused. */
export function whyRefused({ refusals = [] }: BusStatus, topics: readonly string[]): string {
  const reasons = refusals.filter(({ topic }) => topics.includes(topic)).map(({ reason }) => reason);
  return [...new Set(reasons)].join('\n');
}
