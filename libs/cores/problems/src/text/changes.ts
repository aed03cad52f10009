/** Says what was deployed before a problem, and what differs from the earlier processes. These texts blame nothing. */
import type { TimelineEntry } from '@muster/contracts';
import { capital, formatSeconds } from '@muster/explain';
import { describeEnvironmentDifferences, formatVersions, describeTargetDifferences } from '@muster/report-texts';
import { RECENT_DEPLOYMENT_MS, SINCE_START_MS } from '@muster/reports';
import { type Facts, convertToUnixMs } from '../input/facts.js';
import { truncate, TITLE_LENGTH_MAX } from '../input/limits.js';
import { filterByKind } from '../symptoms/symptom.js';
import { listRecentRollouts } from '../topology/rollouts.js';
import type { Service } from '../topology/topology.js';
import { nameRollout } from '../verdict/suspects.js';
import type { IncidentVerdict } from '../verdict/verdict.js';
import { listNodeIds } from './phrases.js';
import type { WordingContext } from './words.js';

export function listDeployments({ name }: Service, facts: Facts): TimelineEntry[] {
  const buildEntry = (agoMs: number, text: string): TimelineEntry => ({
    atUnixMs: convertToUnixMs(agoMs, facts),
    kind: 'deployment',
    text: truncate(text, TITLE_LENGTH_MAX),
  });
  const entries = listRecentRollouts(name, facts).map((rollout) =>
    buildEntry(
      rollout.agoMs,
      rollout.isRollback
        ? `The rollback of ${name} from ${rollout.previous} to ${rollout.version} began`
        : `${capital(nameRollout(rollout))} of ${name} began to replace ${rollout.previous}`,
    ),
  );
  const { restartAgoMs = Infinity } = facts.reports?.findDeployments(name) ?? {};
  if (restartAgoMs < RECENT_DEPLOYMENT_MS) entries.push(buildEntry(restartAgoMs, `Members of ${name} were restarted`));
  return entries;
}

/** Says what changed at the start of the failing members, if the trouble began with that start. */
export function formatWhatChanged(verdict: IncidentVerdict, { incident, facts, past }: WordingContext): string {
  const { service, openedAtUnixMs } = verdict.fields;
  const [cause] = incident.causes;
  // The text for a wrong address already says what has changed.
  if (service === undefined || cause === undefined || cause.kind === 'address') return '';
  const memberIds = listNodeIds(verdict.causes[0].members ?? []);
  if (cause.kind === 'slow')
    return cause.breakdown.slow[0]?.isSinceStart ? formatChangeAtStart(service, memberIds, null, facts) : '';
  // A process that crashes at its start never becomes a member, so its node id comes from the crash.
  const crashedIds = filterByKind('crash', cause.symptoms).flatMap(({ crash }) =>
    crash.isAtStart ? crash.nodeId : [],
  );
  const beganUnixMs = past.findProblem(cause.key)?.openedAtUnixMs ?? openedAtUnixMs;
  return formatChangeAtStart(service, crashedIds.length > 0 ? crashedIds : memberIds, beganUnixMs, facts);
}

/** Pass null as `beganUnixMs` if the trouble is known to have begun with the first work of these processes. */
function formatChangeAtStart(
  service: string,
  nodeIds: readonly string[],
  beganUnixMs: number | null,
  { reports, nowUnixMs }: Facts,
): string {
  const [start] = nodeIds
    .flatMap((nodeId) => reports?.findLatestStart({ service, nodeId }) ?? [])
    .sort((left, right) => left.startedMs - right.startedMs);
  if (reports === undefined || start === undefined) return '';
  const beganMs = beganUnixMs === null ? start.startedMs : reports.nowMs - (nowUnixMs - beganUnixMs);
  if (beganMs - start.startedMs > SINCE_START_MS) return '';
  const before = reports.findStarts(service)?.findEarlierStart(start, Math.min(beganMs, start.startedMs));
  if (before === undefined) return '';
  const change = { before, now: start };
  const differences = [...describeTargetDifferences(change), ...describeEnvironmentDifferences(change)];
  if (differences.length === 0) return '';
  const ago = formatSeconds(reports.nowMs - start.startedMs);
  return `What changed when ${start.nodeId} started, ${ago} ago: ${[...differences, ...formatVersions(change)].join('; ')}.`;
}
