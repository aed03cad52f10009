/** Counts unhealthy members per time step, from the retained changes and the current members. Pure. */
import {
  type ClusterHistory,
  type MemberStatus,
  HISTORY_MINUTES_DEFAULT,
  HISTORY_MINUTES_MAX,
} from '@muster/contracts';
import { wholeIn } from '../queries/whole.js';

/** A status change. `from` is null for a new member, and `to` for a forgotten one. */
export interface Turn {
  readonly nodeId: string;
  readonly atUnixMs: number;
  /** If undefined, it is taken from the member's previous change. */
  readonly from?: MemberStatus | null;
  readonly to: MemberStatus | null;
}

export interface Past {
  /** Oldest first. */
  readonly turns: readonly Turn[];
  readonly now: Iterable<{ readonly nodeId: string; readonly status: MemberStatus }>;
  readonly nowUnixMs: number;
  readonly minutes: number;
}

/** More steps would make the chart unreadable. */
const STEPS_MAX = 60;
const MINUTE_MS = 60_000;

export const minutesOf = (url: string): number =>
  wholeIn(url, 'minutes', { min: 1, max: HISTORY_MINUTES_MAX }) ?? HISTORY_MINUTES_DEFAULT;

export function historyOf({ turns, now, nowUnixMs, minutes }: Past): ClusterHistory {
  const stepMs = Math.ceil(minutes / STEPS_MAX) * MINUTE_MS;
  const count = Math.ceil((minutes * MINUTE_MS) / stepMs);
  // Align to whole steps, so that a redrawn chart shifts by whole steps.
  const fromUnixMs = Math.max(0, (Math.floor(nowUnixMs / stepMs) - count + 1) * stepMs);
  const steps = Array.from({ length: count }, () => ({ notWell: 0, down: 0 }));
  const tally = new Tally(now);
  const stepAt = (unixMs: number): number => Math.min(count - 1, Math.floor((unixMs - fromUnixMs) / stepMs));
  /** Walking backwards in time: the tally applies from `sinceUnixMs` to `untilUnixMs`. */
  let untilUnixMs = nowUnixMs;
  const held = (sinceUnixMs: number): void => {
    for (let step = Math.max(0, stepAt(sinceUnixMs)); step <= stepAt(untilUnixMs); step++) {
      const most = steps[step];
      if (most === undefined) continue;
      most.notWell = Math.max(most.notWell, tally.notWell);
      most.down = Math.max(most.down, tally.down);
    }
    untilUnixMs = Math.min(untilUnixMs, sinceUnixMs);
  };
  held(nowUnixMs);
  for (const [at, turn] of [...turns.entries()].toReversed()) {
    if (untilUnixMs < fromUnixMs) break;
    held(turn.atUnixMs);
    tally.undo(turn, () => becameBefore(turns, at));
  }
  const knownFromUnixMs = turns[0]?.atUnixMs ?? nowUnixMs;
  const known = (step: number): boolean => fromUnixMs + (step + 1) * stepMs > knownFromUnixMs;
  return {
    fromUnixMs,
    stepMs,
    notWell: steps.map(({ notWell }, step) => (known(step) ? notWell : null)),
    down: steps.map(({ down }, step) => (known(step) ? down : null)),
  };
}

/** A forgotten member was DOWN or LEFT; if its last change is not retained, assume LEFT. */
function becameBefore(turns: readonly Turn[], at: number): MemberStatus {
  const { nodeId } = turns[at] ?? {};
  return turns.slice(0, at).findLast((turn) => turn.nodeId === nodeId)?.to ?? 'LEFT';
}

class Tally {
  private readonly statuses: Map<string, MemberStatus>;
  notWell = 0;
  down = 0;

  constructor(now: Past['now']) {
    this.statuses = new Map();
    for (const { nodeId, status } of now) this.set(nodeId, status);
  }

  undo({ nodeId, from }: Turn, before: () => MemberStatus): void {
    this.set(nodeId, from === undefined ? before() : from);
  }

  private set(nodeId: string, status: MemberStatus | null): void {
    this.count(this.statuses.get(nodeId), -1);
    if (status === null) this.statuses.delete(nodeId);
    else this.statuses.set(nodeId, status);
    this.count(status, 1);
  }

  private count(status: MemberStatus | null | undefined, by: number): void {
    if (status === 'DOWN') this.down += by;
    if (status === 'DOWN' || status === 'SUSPECT' || status === 'DEGRADED') this.notWell += by;
  }
}
