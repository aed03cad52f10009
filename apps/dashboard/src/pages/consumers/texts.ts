/** Texts of the list of consumer groups. */
import type { ConsumerGroups, ConsumptionState } from '@muster/contracts';
import { kafkaProblems, formatNumber, type State } from '@muster/explain';

/** Worst first. */
export const GROUP_STATUSES: Readonly<Record<ConsumptionState, readonly [State, string]>> = {
  stuck: ['down', 'stuck'],
  overtaken: ['degraded', 'overtaken by retention'],
  'falling-behind': ['degraded', 'falling behind'],
  'going-back': ['joining', 'rewinding'],
  unowned: ['suspected', 'unassigned'],
  paused: ['out of rotation', 'paused'],
  'catching-up': ['joining', 'catching up'],
  flowing: ['healthy', 'flowing'],
  idle: ['healthy', 'idle'],
  unknown: ['out of rotation', 'unknown'],
};

const NOTABLE_STATES = ['stuck', 'overtaken', 'falling-behind', 'unowned'] as const;

export function statusOf({ groups }: ConsumerGroups): readonly [State, string] {
  for (const state of NOTABLE_STATES) {
    const { length } = groups.filter((group) => group.state === state);
    if (length > 0) return [GROUP_STATUSES[state][0], `${formatNumber(length)} ${GROUP_STATUSES[state][1]}`];
  }
  if (groups.length === 0) return ['unknown', 'none known'];
  return groups.every(({ state }) => state !== 'unknown')
    ? ['healthy', 'none stuck']
    : ['unknown', 'none known to be stuck'];
}

export function leadOf(answer: ConsumerGroups): string {
  if (answer.kafkas.length === 0)
    return 'This is what members report. For each partition and for services without an agent, set groups.kafka at the coordinators.';
  return kafkaProblems(answer)
    .map((problem) => `${problem}.`)
    .join(' ');
}
