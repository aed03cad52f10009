/** Words the failed runs of a program that is meant to end. */
import { formatNames, formatNumber } from '@muster/explain';
import { formatResolveCommand } from '@muster/report-texts';
import type { RunSymptom } from '../symptoms/symptom.js';
import { quoteLastWords } from './phrases.js';
import type { Wording } from './words.js';

export const wordFailedRun: Wording<'run'> = ({ key, symptoms }) => {
  const { service, name, count, nodeId, lastWords, otherNodeIds, isOfHost } = (symptoms[0] as RunSymptom).job;
  const runs = count === 1 ? 'A run has failed' : `${formatNumber(count)} runs in a row have failed, the last one`;
  const others = otherNodeIds.length === 0 ? '' : ` It has also failed on ${formatNames(otherNodeIds)}.`;
  return {
    title: `${service}: the job ${name} has failed`,
    reason: `${runs} on ${nodeId}. ${quoteLastWords(lastWords)}${others}`,
    advice: `Fix the error in the details, and run the job again. A good run${isOfHost ? ' on the same host' : ''} resolves this. If none will follow, run ${formatResolveCommand(key)}`,
  };
};
