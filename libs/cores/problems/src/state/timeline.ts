/**
 * Merges the words of a new finding into a stored problem, chiefly into its timeline. It compares texts only to avoid
 * storing the same words twice.
 */
import type { Affected, Problem, TimelineEntry } from '@muster/contracts';

export const TIMELINE_MAX = 20;
/**
 * Two equal timeline entries count as one event if their times differ by less than this, because two leaders compute
 * slightly different times for the same deployment.
 */
const SAME_EVENT_MS = 120_000;

/** So many of the latest entries always stay. */
const LATEST_COUNT = 4;

/**
 * Adds entries to the problem's timeline. If the timeline gets too long, entries are removed from its middle. What
 * operators did goes last, because nothing else records it.
 */
export function addToTimeline(problem: Problem, entries: readonly TimelineEntry[]): Problem {
  const timeline = [...(problem.timeline ?? []), ...entries].sort((a, b) => a.atUnixMs - b.atUnixMs);
  while (timeline.length > TIMELINE_MAX) {
    const offset = timeline.slice(TIMELINE_MAX / 2, -LATEST_COUNT).findIndex(({ kind }) => kind !== 'operator');
    timeline.splice(TIMELINE_MAX / 2 + Math.max(0, offset), 1);
  }
  return { ...problem, timeline };
}

/** Says how a new finding differs from the stored problem. */
export interface FindingChange {
  /** True if the finding is stored in place of the problem's earlier description, for example because it is worse. */
  readonly isReplacement: boolean;
  /** True if the finding calls for another repair than the stored problem does. */
  readonly hasOtherFault: boolean;
}

/**
 * Lists the entries that a finding adds to the stored timeline. Once the timeline is full, only a finding that replaces
 * the stored form of the problem adds an entry.
 */
export function listNewEntries(
  stored: Problem,
  finding: Problem,
  { isReplacement, hasOtherFault }: FindingChange,
  nowUnixMs: number,
): TimelineEntry[] {
  const { timeline = [] } = stored;
  const hasRoom = timeline.length < TIMELINE_MAX;
  const entries = (finding.timeline ?? []).filter((entry) => hasRoom && !isInTimeline(entry, timeline));
  const isUnlistedFault = hasRoom && hasOtherFault && timeline.every(({ text }) => text !== finding.title);
  if ((isReplacement || isUnlistedFault) && finding.title !== stored.title)
    entries.push({ atUnixMs: nowUnixMs, kind: 'changed', text: finding.title });
  const beginsToRecover =
    finding.kind === 'back' && stored.kind !== 'back' && !timeline.some(({ kind }) => kind === 'recovering');
  if (hasRoom && beginsToRecover) entries.push({ atUnixMs: nowUnixMs, kind: 'recovering', text: finding.title });
  return entries;
}

const isInTimeline = (entry: TimelineEntry, timeline: readonly TimelineEntry[]): boolean =>
  timeline.some(
    ({ kind, text, atUnixMs }) =>
      kind === entry.kind && text === entry.text && Math.abs(atUnixMs - entry.atUnixMs) < SAME_EVENT_MS,
  );

/**
 * True if the verdict has found evidence that ties an affected service or group to the cause. A service that is only
 * recovering has no evidence, and must not overwrite its stored entry, which says how the service suffered.
 */
export const hasEvidence = ({ evidence }: Affected): boolean => evidence !== '';
