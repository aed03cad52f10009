/** Turns each tick into a line of a recording that holds only what has changed since the previous tick. */
import type { Reason } from '@muster/contracts';
import { reasonFields, reasonOf } from '@muster/explain';
import type { Watched } from '../input/facts.js';
import type { ProblemEdit } from '../state/problem-state.js';
import type { StepState, Tick } from '../step/step.js';
import { summarizeEdits, type TickLine } from './lines.js';

const QUOTING_FIELDS = new Set(['error', 'stderr', 'detail', 'comment', 'text']);

/**
 * Encodes consecutive ticks. The first line of a new encoder holds the complete state, and
 * later lines hold only changes.
 */
export class TickEncoder {
  private lastMembers: readonly Watched[] | undefined;
  private readonly lastJsonByFact = new Map<string, string>();

  constructor(private readonly redact: StepState['redact']) {}

  encode({ kind, nowMs, nowUnixMs, stored, facts }: Tick, edits: readonly ProblemEdit[]): TickLine {
    const { members, ...otherFacts } = facts;
    const isCheckpoint = this.lastMembers === undefined;
    // The history of closed problems is not recorded, because no result of the diagnosis depends on it.
    const recorded = { ...stored, history: [], erasures: [] };
    return {
      kind,
      nowMs,
      nowUnixMs,
      facts: this.takeChangedFacts({ ...otherFacts, silencing: { mutes: stored.mutes, silences: stored.silences } }),
      memberCount: members.length,
      members: this.takeChangedMembers(members),
      ...(isCheckpoint && { stored: recorded }),
      verdicts: summarizeEdits(edits),
    };
  }

  private takeChangedFacts(facts: TickLine['facts']): TickLine['facts'] {
    const changed = Object.entries(facts).filter(([name, value]) => {
      const lastJson = this.lastJsonByFact.get(name);
      const json = JSON.stringify(value);
      this.lastJsonByFact.set(name, json);
      return json !== lastJson;
    });
    return Object.fromEntries(changed);
  }

  private takeChangedMembers(members: readonly Watched[]): TickLine['members'] {
    const { lastMembers } = this;
    this.lastMembers = members;
    return members.flatMap((member, index) => {
      if (isUnchanged(member, lastMembers?.[index])) return [];
      return [[index, { ...member, ...reasonFields(this.redactQuotations(reasonOf(member))) }] as const];
    });
  }

  /** Redacts what a reason quotes from applications and operators. */
  private redactQuotations(reason: Reason): Reason {
    const redactField = (name: string, value: unknown): unknown =>
      typeof value === 'string' && QUOTING_FIELDS.has(name) ? this.redact(value) : value;
    return JSON.parse(JSON.stringify(reason, redactField)) as Reason;
  }
}

/**
 * True if a member's record has not changed. Fields are compared too, because some unchanged records
 * are copied at each tick.
 */
function isUnchanged(member: Watched, previous: Watched | undefined): boolean {
  if (member === previous) return true;
  if (previous === undefined || Object.keys(member).length !== Object.keys(previous).length) return false;
  return Object.entries(member).every(([name, value]) => previous[name as keyof Watched] === value);
}
