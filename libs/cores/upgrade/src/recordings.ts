/** Converts the lines of a recording. Its format is that of release 2.0, so that both releases can replay it. */
import { EMPTY_PROBLEM_STATE, type Line, type TickLine } from '@muster/problems';
import { upgradeGroup } from './consumers.js';
import { upgradeMutes, upgradeProblemState } from './problems/read.js';
import type { ReleasedProblemState } from './problems/released-shapes.js';
import { toReleasedState } from './problems/write.js';

interface RecordedTick extends Omit<TickLine, 'facts' | 'stored'> {
  readonly facts: Omit<TickLine['facts'], 'silencing'> & Partial<Pick<ReleasedProblemState, 'mutes'>>;
  readonly stored?: ReleasedProblemState;
}

export type RecordedLine = Exclude<Line, TickLine> | RecordedTick;

export function upgradeLine(line: RecordedLine): Line {
  if (line.kind !== 'tick') return line;
  const { stored, ...tick } = line;
  const { mutes: entries, ...recorded } = line.facts;
  const facts = recorded.groups ? { ...recorded, groups: recorded.groups.map(upgradeGroup) } : recorded;
  const { mutes, silences } = upgradeMutes(entries ?? []);
  return {
    ...tick,
    facts: entries === undefined ? facts : { ...facts, silencing: { mutes, silences } },
    ...(stored && { stored: upgradeProblemState(stored) }),
  };
}

export function toRecordedTick({ stored, ...tick }: TickLine): RecordedTick {
  const { silencing, ...facts } = tick.facts;
  return {
    ...tick,
    facts: silencing ? { ...facts, mutes: toReleasedState({ ...EMPTY_PROBLEM_STATE, ...silencing }).mutes } : facts,
    ...(stored && { stored: toReleasedState(stored) }),
  };
}
