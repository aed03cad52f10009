/**
 * Exponential back-off for proposals that the agreed state rejected, for whatever reason. It applies only while the
 * agreed record is unchanged and, for a verdict, while no newer heartbeat came.
 */
import type { Member, SingleCommand } from '@muster/membership';
import { REFUSED_MS_MAX, REFUSED_MS_MIN } from './policy.js';
import type { Withheld } from './observation.js';

interface Refused {
  readonly about: string;
  readonly count: number;
  readonly untilMs: number;
  readonly withheld: Withheld;
}

/** What is about to be proposed of a node. */
export interface Attempt {
  readonly nodeId: string;
  readonly kind: SingleCommand['kind'];
  readonly incarnation: number;
  readonly seq: number;
}

export class Refusals {
  /** The last refusal of each node. */
  private readonly byNode = new Map<string, Refused>();

  refused(attempt: Attempt, member: Member | undefined, why: string, nowMs: number): void {
    const about = aboutOf(attempt, member);
    const before = this.byNode.get(attempt.nodeId);
    const count = before?.about === about ? before.count + 1 : 1;
    const waitMs = Math.min(REFUSED_MS_MAX, REFUSED_MS_MIN * 2 ** (count - 1));
    const times = count === 1 ? 'once' : `${count} times`;
    this.byNode.set(attempt.nodeId, {
      about,
      count,
      untilMs: nowMs + waitMs,
      withheld: { cause: 'refused', detail: `${attempt.kind} was refused ${times}: ${why}` },
    });
  }

  /** Why it is not proposed yet; null if it may be. */
  held(attempt: Attempt, member: Member | undefined, nowMs: number): Withheld | null {
    const refused = this.byNode.get(attempt.nodeId);
    return refused !== undefined && nowMs < refused.untilMs && refused.about === aboutOf(attempt, member)
      ? refused.withheld
      : null;
  }

  forget(nodeId: string): void {
    this.byNode.delete(nodeId);
  }

  /** Forgets all refusals: with another term or brake, the same proposal may be accepted. */
  clear(): void {
    this.byNode.clear();
  }

  get size(): number {
    return this.byNode.size;
  }
}

/** Attempts with the same text would be refused again. A verdict after a new heartbeat is another case. */
function aboutOf({ kind, incarnation, seq }: Attempt, member: Member | undefined): string {
  const evidence = kind === 'suspect' || kind === 'down' ? seq : '';
  return `${kind} ${incarnation} ${evidence} ${member?.record.index ?? 0}`;
}
