/** The problems of the cluster. */
import type { ClusterProblems, Problem } from '@muster/contracts';
import { type Answer, useAnswer } from './hooks.js';

const EVERY_MS = 2000;

/** Each call polls, so a page calls it once and passes the answer down. */
export const useProblems = (): Answer<ClusterProblems> => useAnswer<ClusterProblems>('/cluster/problems', EVERY_MS);

export const shapeOf = ({ severity }: Pick<Problem, 'severity'>): 'down' | 'degraded' =>
  severity === 'critical' ? 'down' : 'degraded';
