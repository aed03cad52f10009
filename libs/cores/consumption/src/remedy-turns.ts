/**
 * Lets one member of a group at a time apply its remedy, with pauses that double: when the cause is a bad record or an
 * absent database, no restart helps, and restarting everybody makes it worse.
 */
import type { RemedyTurn } from '@muster/contracts';

const PAUSE_MS_MIN = 30_000;
const PAUSE_MS_MAX = 1_800_000;
/** A group that needed no turn for this long after its pause begins with the shortest one again. */
const FORGOTTEN_MS = 3_600_000;

export class RemedyTurns {
  private readonly groups = new Map<string, { readonly nextAtMs: number; readonly pauseMs: number }>();

  /** Begins with a pause: the leader before may just have granted a turn. */
  constructor(private readonly leadsSinceMs: number) {}

  ask(group: string, nowMs: number): RemedyTurn {
    for (const [name, { nextAtMs }] of this.groups) if (nowMs - nextAtMs > FORGOTTEN_MS) this.groups.delete(name);
    const last = this.groups.get(group);
    const waitMs = (last?.nextAtMs ?? this.leadsSinceMs + PAUSE_MS_MIN) - nowMs;
    if (waitMs > 0) return { granted: false, waitMs: Math.ceil(waitMs) };
    const pauseMs = last === undefined ? PAUSE_MS_MIN : Math.min(PAUSE_MS_MAX, 2 * last.pauseMs);
    this.groups.set(group, { nextAtMs: nowMs + pauseMs, pauseMs });
    return { granted: true, waitMs: pauseMs };
  }
}
