/** The slow samples of an outage outlast it. They must neither open, explain nor date a slowdown. */
import { RECOVERY_MS, SLOW_INTERVALS, SLOW_WINDOW, type SlowWork } from '@muster/reports';
import { type Facts, type Finding, nameIn, serviceKey } from '../find/facts.js';
import type { Slowdown } from './findings.js';

/** By key: the failure that has last held up its work. */
export type LastFailures = ReadonlyMap<string, { readonly key: string; readonly atUnixMs: number }>;

export const slowWorkOf = (key: string, { reports }: Facts): readonly SlowWork[] =>
  (key.startsWith('service/') ? reports?.baselines.get(nameIn(key))?.slow : undefined) ?? [];

const agoMsOf = (atMs: number, { reports }: Facts): number => (reports?.nowMs ?? atMs) - atMs;

/** Only work that is slow after the recovery is a slowdown. */
export function isLeftOver(key: string, failedUnixMs: number, facts: Facts): boolean {
  const agoMs = slowWorkOf(key, facts).map(({ lastMs }) => agoMsOf(lastMs, facts));
  return Math.abs(facts.nowUnixMs - failedUnixMs) - (agoMs.length > 0 ? Math.min(...agoMs) : 0) < 2 * RECOVERY_MS;
}

/** Its failure is over, and the figures of its slow work still include it. */
export function isRecovering(key: string, failed: LastFailures, facts: Facts): boolean {
  const { atUnixMs = Infinity } = failed.get(key) ?? {};
  if (atUnixMs >= facts.nowUnixMs) return false;
  // Work is reported some seconds after its end.
  const reportedAgoMs = facts.nowUnixMs - atUnixMs - SLOW_INTERVALS.ms;
  return (
    (reportedAgoMs < SLOW_WINDOW.ms || isLeftOver(key, atUnixMs, facts)) &&
    slowWorkOf(key, facts).some(({ sinceMs }) => agoMsOf(sinceMs, facts) > reportedAgoMs)
  );
}

export function sinceRecovery(
  finding: Finding,
  own: readonly Slowdown[],
  failed: LastFailures,
  { nowUnixMs }: Facts,
): Finding {
  const endsUnixMs = own.map(
    ({ path: [first] }) => failed.get(serviceKey(first?.service ?? ''))?.atUnixMs ?? -Infinity,
  );
  const recoveredUnixMs = Math.min(...endsUnixMs) + RECOVERY_MS;
  return finding.openedAtUnixMs < recoveredUnixMs && recoveredUnixMs <= nowUnixMs
    ? { ...finding, openedAtUnixMs: recoveredUnixMs }
    : finding;
}
