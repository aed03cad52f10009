/** Converts the lines of a recording. Its format is that of release 2.0, so that both releases can replay it. */
import { EMPTY_PROBLEM_STATE, type Line, type TickLine, type Watched } from '@muster/problems';
import { faultDetailOf, reasonOf } from '@muster/wording';
import { upgradeGroup } from './consumers.js';
import { upgradeMember, upgradeReason } from './members.js';
import { upgradeMutes, upgradeProblemState } from './problems/read.js';
import type { ReleasedProblemState } from './problems/released-shapes.js';
import { toReleasedState } from './problems/write.js';
import { WORDS_OF_2_0 } from './sentences/write.js';

interface RecordedTick extends Omit<TickLine, 'facts' | 'stored'> {
  readonly facts: Omit<TickLine['facts'], 'silencing'> & Partial<Pick<ReleasedProblemState, 'mutes'>>;
  readonly stored?: ReleasedProblemState;
}

export type RecordedLine = Exclude<Line, TickLine> | RecordedTick;

export function upgradeLine(line: RecordedLine): Line {
  if (line.kind !== 'tick') return line;
  const { stored, ...tick } = line;
  const { mutes: entries, brakes, ...others } = line.facts;
  const facts = {
    ...others,
    ...(brakes && { brakes: brakes.map(upgradeReason) }),
    ...(others.groups && { groups: others.groups.map(upgradeGroup) }),
  };
  const { mutes, silences } = upgradeMutes(entries ?? []);
  return {
    ...tick,
    members: line.members.map(([index, member]) => [index, upgradeMember(member)]),
    facts: entries === undefined ? facts : { ...facts, silencing: { mutes, silences } },
    ...(stored && { stored: upgradeProblemState(stored) }),
  };
}

export function toRecordedTick({ stored, ...tick }: TickLine): RecordedTick {
  const { silencing, ...facts } = tick.facts;
  return {
    ...tick,
    members: tick.members.map(([index, member]) => [index, inWordsOf2_0(member)]),
    facts: silencing ? { ...facts, mutes: toReleasedState({ ...EMPTY_PROBLEM_STATE, ...silencing }).mutes } : facts,
    ...(stored && { stored: toReleasedState(stored) }),
  };
}

/** The facts stay beside the sentences, because those lose some of them. */
function inWordsOf2_0(member: Watched): Watched {
  const { failing } = member;
  return {
    ...member,
    reason: WORDS_OF_2_0.reason(reasonOf(member)),
    ...(failing && { failing: { ...failing, detail: WORDS_OF_2_0.fault(faultDetailOf(failing)) } }),
  };
}
