/** How a problem ranks and looks. Pure. */
import type { Mute, Problem } from '@muster/contracts';
import { hasKey } from '@muster/explain';

export const shapeOf = ({ severity }: Pick<Problem, 'severity'>): 'down' | 'degraded' =>
  severity === 'critical' ? 'down' : 'degraded';

/** Somebody has acknowledged, silenced or muted it, so it comes after those that still need attention. */
export const isHandled = (problem: Problem, mutes: readonly Mute[]): boolean =>
  (problem.silenced ?? problem.acknowledged) !== undefined || mutes.some(({ key }) => hasKey(problem, key));
