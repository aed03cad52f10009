/** Reduces each tick to what has changed since the one before. */
import type { Watched } from '../input/facts.js';
import type { ProblemEdit, ProblemState } from '../state/problem-state.js';
import { redacted } from '../state/quoted-texts.js';
import type { StepState, Tick } from '../step/step.js';
import { type TickLine, verdictsOf } from './lines.js';

/** Its first line is a checkpoint. */
export class TickEncoder {
  private members: readonly Watched[] | undefined;
  private readonly texts = new Map<string, string>();

  constructor(private readonly redact: StepState['redact']) {}

  encode({ kind, nowMs, nowUnixMs, stored, facts }: Tick, edits: readonly ProblemEdit[]): TickLine {
    const { members, ...rest } = facts;
    const before = this.members;
    this.members = members;
    // No verdict depends on the history.
    const mutes = stored.mutes.filter((entry) => !('past' in entry));
    const changed = Object.entries({ ...rest, mutes }).filter(([name, value]) => {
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
      members: members.flatMap((member, at) =>
        isSame(member, before?.[at]) ? [] : [[at, { ...member, reason: this.redact(member.reason) }] as const],
      ),
      ...(before === undefined && { stored: this.cleaned({ ...stored, mutes }) }),
      verdicts: verdictsOf(edits),
    };
  }

  /** Release 1.1.0 stored private values in problems, and in the reasons of members. */
  private cleaned(stored: ProblemState): ProblemState {
    const all = (problems: ProblemState['open']) => problems.map((problem) => redacted(problem, this.redact));
    return { ...stored, open: all(stored.open), closed: all(stored.closed) };
  }
}

/** Records are replaced when they change, but some are copied for each tick. */
const isSame = (a: Watched, b: Watched | undefined): boolean =>
  a === b ||
  (b !== undefined &&
    Object.keys(a).length === Object.keys(b).length &&
    Object.entries(a).every(([name, value]) => b[name as keyof Watched] === value));
