/** Says what Muster itself withholds, which is a fault of the cluster and not of a service. Pure. */
import type { ClusterProblems } from '@muster/contracts';
import { plain } from '@muster/explain';
import type { Finding } from './finding.js';

export const ofWithheld = (answer: ClusterProblems | null): Finding[] =>
  (answer?.problems ?? [])
    .filter(({ cause }) => cause?.kind === 'muster')
    .map(({ reason, advice }) => ({ topic: 'muster', state: 'wrong', text: plain(reason), remedy: plain(advice) }));
