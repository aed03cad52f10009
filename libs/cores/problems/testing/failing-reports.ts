/** Builds the reports of twenty calls or requests, all of which fail unless a test says otherwise. */
import type { CallReport, Failures, RouteReport } from '@muster/contracts';

export const failures = (more: Partial<Failures>): Failures => ({
  failed: 20,
  streak: 20,
  streakMs: 5000,
  lastMs: 0,
  code: '500',
  ...more,
});
export const call = (to: string, more?: Partial<Failures>): CallReport => ({
  to,
  n: 20,
  ms: 1,
  ...(more && { failures: failures(more) }),
});
export const route = (name: string, more: Partial<Failures>): RouteReport => ({
  route: name,
  n: 20,
  failures: failures(more),
});
