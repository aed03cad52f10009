/** The problems of a made-up fleet. */
import type { ClusterProblems } from '@muster/contracts';
import { problemsOfView } from '@muster/problems';
import { CAUSES } from './causes.ts';
import { type Fleet, statusOf } from './fleet.ts';
import { ON_CALL } from './on-call.ts';

export function problemsOf(fleet: Fleet): ClusterProblems {
  const answer = answerOf(fleet);
  return { ...answer, problems: answer.problems.map((problem) => ({ measuredAtUnixMs: Date.now(), ...problem })) };
}

const answerOf = (fleet: Fleet): ClusterProblems => ({
  ...problemsOfView({ status: statusOf(fleet, 1), groups: [], nowUnixMs: Date.now(), seenBy: 'coordinator-2' }),
  ...(fleet.scene === 'cause' ? CAUSES : {}),
  ...(fleet.scene === 'oncall' ? ON_CALL : {}),
  receivers: [{ name: 'slack', fault: '' }],
});
