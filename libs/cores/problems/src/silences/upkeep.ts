/** What a tick changes about silences: it ends those that are outgrown or over, and moves a schedule to its next period. */
import type { Problem } from '@muster/contracts';
import { RISING_MS } from '@muster/reports';
import { AFTER_EXPECTED, AFTER_MAINTENANCE } from '../notify/text.js';
import { withEntries } from '../state/history.js';
import { isSame, type ProblemEdit, type ProblemState, type StoredSilence } from '../state/problem-state.js';
import { putSilence, removeSilence, silencesIn } from '../state/stored-silences.js';
import { storeSymptom, upgradeSymptom } from '../state/symptom-ids.js';
import { hasGrown, hasSpread } from './baseline.js';
import { isOnHosts } from './host-pattern.js';
import {
  coveringAll,
  hasExpired,
  isCausedBy,
  listMaintenances,
  MAINTENANCE_GRACE_MS,
  noted,
  notesOn,
} from './matching.js';
import { shareKey } from './other-names.js';
import { nextWindow } from './schedule.js';

/** A pattern has grown when so many of its hosts fail at once. A few more are chance. */
const MORE_HOSTS = { times: 2, more: 5 };

export interface Moment {
  readonly state: ProblemState;
  /** The open problems with their current text. */
  readonly present: readonly Problem[];
  readonly nowUnixMs: number;
}

/** Stores the notes of a problem that ends, so that it is not sent when its silence ends too. `before`: the tick before. */
export const withLastNotes = (edits: readonly ProblemEdit[], before: Moment): ProblemEdit[] =>
  edits.map((edit) => {
    if (edit.kind !== 'put') return edit;
    const { problem } = edit;
    const last = before.present.find((one) => isSame(one, problem)) ?? problem;
    const notes = problem.closedAtUnixMs === undefined ? {} : notesOn(last, before.state, before.nowUnixMs);
    return { ...edit, problem: noted(problem, notes) };
  });

export const upkeep = (moment: Moment): ProblemEdit[] =>
  silencesIn(moment.state).flatMap((silence) => {
    if (silence.kind === 'maintenance') return afterPeriod(silence, moment);
    const risen = withFullFigures(upgradeSilence(silence, moment), moment);
    if (!hasEnded(risen, moment)) return risen === silence ? [] : [putSilence(risen)];
    const { kind, hosts } = silence;
    const freed = moment.state.open.filter((one) => (hosts ? isOnHosts(hosts, one) : shareKey(silence, one)));
    return [removeSilence(silence), ...outlasting(kind === 'expected' ? freed : [], AFTER_EXPECTED, moment.nowUnixMs)];
  });

function afterPeriod(silence: StoredSilence, { state, nowUnixMs }: Moment): ProblemEdit[] {
  const { window, schedule } = silence;
  if (window === undefined || nowUnixMs < window.untilUnixMs + MAINTENANCE_GRACE_MS) return [];
  const next = schedule && nextWindow(schedule, window.untilUnixMs - window.fromUnixMs, nowUnixMs);
  const isStillCovered = (problem: Problem): boolean => listMaintenances(problem, state, nowUnixMs).length > 0;
  const caused = state.open.filter((problem) => isCausedBy(problem, silence) && !isStillCovered(problem));
  return [
    next ? putSilence({ ...silence, window: next }) : removeSilence(silence),
    ...outlasting(caused, AFTER_MAINTENANCE, nowUnixMs),
  ];
}

/** This entry of the timeline makes a reminder due for a problem that was sent before its silence. */
const outlasting = (problems: readonly Problem[], text: string, atUnixMs: number): ProblemEdit[] =>
  problems
    .filter((one) => one.closedAtUnixMs === undefined)
    .map((one) => ({ kind: 'put', problem: withEntries(one, [{ atUnixMs, kind: 'outlasting', text }]) }));

/** A silence of release 1.3 gets a stable id as soon as its symptom is seen, so that it outlasts a moved line. */
function upgradeSilence(silence: StoredSilence, { present }: Moment): StoredSilence {
  const { key, symptom, stableSymptomId } = silence;
  if (symptom === undefined || stableSymptomId !== undefined) return silence;
  const upgraded = upgradeSymptom(symptom, present.find((problem) => problem.key === key)?.symptoms ?? []);
  return upgraded === symptom ? silence : { ...silence, ...storeSymptom(upgraded) };
}

/** The figures of a new problem go on rising though nothing gets worse. */
function withFullFigures(silence: StoredSilence, { present, nowUnixMs }: Moment): StoredSilence {
  const { baseline } = silence;
  if (baseline?.extent === undefined || nowUnixMs - baseline.openedAtUnixMs > RISING_MS.until) return silence;
  const { extent } = baseline;
  const problem = present.find((one) => isSame(one, baseline));
  const failedShare = Math.max(problem?.failedShare ?? 0, extent.failedShare);
  const memberCount = Math.max(problem && !problem.downCount ? problem.memberCount : 0, extent.memberCount);
  if (failedShare === extent.failedShare && memberCount === extent.memberCount) return silence;
  return { ...silence, baseline: { ...baseline, extent: { ...extent, failedShare, memberCount } } };
}

function hasEnded(silence: StoredSilence, { state, present, nowUnixMs }: Moment): boolean {
  const { kind, key, baseline, hosts, hostCount = 0 } = silence;
  if (hasExpired(silence, nowUnixMs)) return true;
  if (hosts !== undefined) {
    const count = present.filter((one) => isOnHosts(hosts, one)).length;
    return count >= Math.max(MORE_HOSTS.times * hostCount, hostCount + MORE_HOSTS.more);
  }
  const problem = present.find((open) => open.key === key) ?? present.find((open) => shareKey(silence, open));
  const written = state.open.find((open) => open.key === (kind === 'acknowledged' ? key : problem?.key));
  if (kind === 'acknowledged' && !(written && baseline && isSame(written, baseline))) return true;
  if (problem !== undefined && hasSpread(problem, silence)) return true;
  if (written === undefined || problem === undefined || !hasGrown(problem, silence, nowUnixMs)) return false;
  if (kind !== 'expected') return kind === 'acknowledged';
  // The stored problem lists every symptom that it has had. With an unexpected one, the growth may be due to that.
  const covering = coveringAll(
    written,
    silencesIn(state).filter((one) => one.kind === kind && shareKey(one, problem)),
  );
  return covering.some(({ id }) => id === silence.id) && covering.every((one) => hasGrown(problem, one, nowUnixMs));
}
