/** Where trouble begins with a start, says what differs from the processes before. It blames nothing. */
import { formatSeconds } from '@muster/explain';
import { environmentDifferences, formatVersions, SINCE_START_MS, targetDifferences } from '@muster/reports';
import type { Facts, Finding } from '../find/facts.js';
import { withSentence } from './describe.js';
import { ADDRESS_FAULT } from './new-addresses.js';

/** `beganUnixMs`: when the trouble began; null if that is known to be the first work of its members. */
export function withWhatChanged(finding: Finding, { reports, nowUnixMs }: Facts, beganUnixMs: number | null): Finding {
  const { service, fault, nodeIds } = finding;
  if (reports === undefined || service === undefined || fault === ADDRESS_FAULT) return finding;
  // A process that crashes at start is no member.
  const crashed = fault === 'start' ? reports.crashes.filter((one) => one.service === service && one.isAtStart) : [];
  const [now] = (crashed.length > 0 ? crashed.map(({ nodeId }) => nodeId) : nodeIds)
    .flatMap((nodeId) => reports.startOf({ service, nodeId }) ?? [])
    .sort((a, b) => a.startedMs - b.startedMs);
  if (now === undefined) return finding;
  const beganMs = beganUnixMs === null ? now.startedMs : reports.nowMs - (nowUnixMs - beganUnixMs);
  if (beganMs - now.startedMs > SINCE_START_MS) return finding;
  const before = reports.startsOf(service)?.before(now, Math.min(beganMs, now.startedMs));
  if (before === undefined) return finding;
  const change = { before, now };
  const differences = [...targetDifferences(change), ...environmentDifferences(change)];
  if (differences.length === 0) return finding;
  const ago = formatSeconds(reports.nowMs - now.startedMs);
  const clauses = [...differences, ...formatVersions(change)].join('; ');
  return withSentence(finding, `What changed when ${now.nodeId} started, ${ago} ago: ${clauses}.`);
}
