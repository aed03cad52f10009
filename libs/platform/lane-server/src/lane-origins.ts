/** Where the agents on these lanes are from. The agreed state would come too late for processes that start together. */
import type { Beat } from '@muster/contracts';
import { formatMixture, mixtureAround, mixtureKeyOf, mixturesOf, type Tagged } from '@muster/membership';
import type { Lane } from './lane.js';

export class LaneOrigins {
  private readonly keys = new Map<Lane, string>();
  /** One member stands for all that are like it. */
  private readonly kinds = new Map<string, Tagged & { count: number }>();

  /** Returns the warning for that agent, at the first heartbeat of its lane. */
  take(lane: Lane, { service, tags, httpUrl }: Beat): string | undefined {
    if (this.keys.has(lane)) return undefined;
    const member = { service, tags, httpUrl };
    const key = mixtureKeyOf(member);
    this.keys.set(lane, key);
    this.kinds.set(key, { ...member, count: (this.kinds.get(key)?.count ?? 0) + 1 });
    const mixture = mixtureAround(member, mixturesOf([...this.kinds.values()], service));
    if (mixture === undefined) return undefined;
    const { text, remedy } = formatMixture(mixture);
    return `${text}: ${remedy}`;
  }

  forget(lane: Lane): void {
    const key = this.keys.get(lane) ?? '';
    const kind = this.kinds.get(key);
    this.keys.delete(lane);
    if (kind !== undefined && --kind.count === 0) this.kinds.delete(key);
  }
}
