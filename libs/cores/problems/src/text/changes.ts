/** What was deployed before a problem, and what differs from the processes before. It blames nothing. */
import type { TimelineEntry } from '@muster/contracts';
import { capital, formatSeconds } from '@muster/explain';
import {
  environmentDifferences,
  formatVersions,
  RECENT_DEPLOYMENT_MS,
  SINCE_START_MS,
  targetDifferences,
} from '@muster/reports';
import { type Facts, timeOf } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import { cut, formatRollout, TITLE_LENGTH_MAX } from './description.js';
import { recentRolloutsOf } from '../topology/rollouts.js';

export function deploymentsOf(service: Service, { facts }: Context): TimelineEntry[] {
  const { name } = service;
  const entry = (agoMs: number, text: string): TimelineEntry => ({
    atUnixMs: timeOf(agoMs, facts),
    kind: 'deployment',
    text: cut(text, TITLE_LENGTH_MAX),
  });
  const { restartAgoMs = Infinity } = facts.reports?.deploymentsOf(name) ?? {};
  return [
    ...recentRolloutsOf(name, facts).map((one) =>
      entry(one.agoMs, `${capital(formatRollout(one))} of ${name} began to replace ${one.previous}`),
    ),
    ...(restartAgoMs < RECENT_DEPLOYMENT_MS ? [entry(restartAgoMs, `Members of ${name} were restarted`)] : []),
  ];
}

/** Empty unless the trouble began with a start. `beganUnixMs` is null if it is known to have begun with the first work. */
export function changeSentence(
  service: string,
  nodeIds: readonly string[],
  beganUnixMs: number | null,
  { reports, nowUnixMs }: Facts,
): string {
  const [now] = nodeIds
    .flatMap((nodeId) => reports?.startOf({ service, nodeId }) ?? [])
    .sort((a, b) => a.startedMs - b.startedMs);
  if (reports === undefined || now === undefined) return '';
  const beganMs = beganUnixMs === null ? now.startedMs : reports.nowMs - (nowUnixMs - beganUnixMs);
  const before =
    beganMs - now.startedMs > SINCE_START_MS
      ? undefined
      : reports.startsOf(service)?.before(now, Math.min(beganMs, now.startedMs));
  if (before === undefined) return '';
  const change = { before, now };
  const differences = [...targetDifferences(change), ...environmentDifferences(change)];
  if (differences.length === 0) return '';
  const ago = formatSeconds(reports.nowMs - now.startedMs);
  return `What changed when ${now.nodeId} started, ${ago} ago: ${[...differences, ...formatVersions(change)].join('; ')}.`;
}
