/** Reduces each tick to what has changed since the one before. */
import type { Watched } from '../find/facts.js';
import type { ProblemEdit } from '../state/problem-state.js';
import type { Tick } from '../step/step.js';
import { type TickLine, verdictsOf } from './lines.js';

/** Its first line is a checkpoint. */
export class TickEncoder {
  private members: readonly Watched[] | undefined;
  private readonly texts = new Map<string, string>();

  encode({ kind, nowMs, nowUnixMs, stored, facts }: Tick, edits: readonly ProblemEdit[]): TickLine {
    const { members, ...rest } = facts;
    const before = this.members;
    this.members = members;
    const changed = Object.entries({ ...rest, mutes: stored.mutes }).filter(([name, value]) => {
      const [last, text] = [this.texts.get(name), JSON.stringify(value)];
      this.texts.set(name, text);
      return text !== last;
    });
    return {
      kind,
      nowMs,
      nowUnixMs,
      facts: Object.fromEntries(changed),
      memberCount: members.length,
      members: members.flatMap((member, at) => (isSame(member, before?.[at]) ? [] : [[at, member] as const])),
      ...(before === undefined && { stored }),
      verdicts: verdictsOf(edits),
    };
  }
}

/** Records are replaced when they change, but some are copied for each tick. */
const isSame = (a: Watched, b: Watched | undefined): boolean =>
  a === b ||
  (b !== undefined &&
    Object.keys(a).length === Object.keys(b).length &&
    Object.entries(a).every(([name, value]) => b[name as keyof Watched] === value));
