/** Says how each affected service or group suffers, and which evidence ties it to the cause. */
import type { Affected } from '@muster/contracts';
import { capital, formatCount, formatNames, formatNumber, formatSeconds, formatShare, plain } from '@muster/explain';
import { formatFailure, chooseCallNouns } from '@muster/report-texts';
import { findLargestGroup, isConnections, isInTotals, findCommonestFailure } from '@muster/reports';
import type { Victim } from '../incidents/incidents.js';
import { type Facts, getFreshReport, extractKeyName } from '../input/facts.js';
import { truncate, TITLE_LENGTH_MAX } from '../input/limits.js';
import { isCause } from '../links/graph.js';
import { findPresentShare } from '../severity/harm.js';
import { losesWrites } from '../symptoms/loss.js';
import { type CallsSymptom, listMembersWithSymptoms, filterByKind } from '../symptoms/symptom.js';
import { hasCrashedOnCause } from '../verdict/affected.js';
import type { AffectedParty, Evidence } from '../verdict/verdict.js';
import { formatAnswer } from './of-losses.js';
import { chooseVerb, chooseWorkNoun } from './phrases.js';
import { formatAddedShare, formatSlowWork, formatWait } from './slow-figures.js';
import type { Wording, WordingContext } from './words.js';

export type AffectedWords = Pick<Affected, 'name' | 'evidence' | 'effect' | 'detail'>;
type Effect = Pick<Affected, 'effect' | 'detail'>;

const formatPartyName = (key: string): string =>
  key.startsWith('group/') ? `group ${plain(extractKeyName(key))}` : extractKeyName(key);

export function wordAffected(party: AffectedParty, { incident, facts }: WordingContext): AffectedWords {
  const { key, victim, evidence } = party;
  const name = formatPartyName(key);
  if (victim === undefined) return { name, evidence: '', effect: 'not recovered yet' };
  const failedShare = findPresentShare(incident.ratings.get(key)?.harm);
  return { name, evidence: evidence ? plain(formatEvidence(evidence)) : '', ...wordEffect(victim, failedShare, facts) };
}

export const wordRecovery: Wording<'recovery'> = ({ problem: { cause } }, { incident: { recovering } }) => {
  const names = recovering.map(({ key }) => formatPartyName(key));
  const failure = cause === undefined || cause.kind === 'unknown' ? 'this failure' : `the failure of ${cause.name}`;
  return {
    title: `${formatNames(names)} ${chooseVerb(names.length, 'is', 'are')} recovering from ${failure}`,
    reason: `${capital(failure)} has ended.`,
    advice: 'No action is needed yet. Anything that does not recover gets its own message.',
  };
};

function formatEvidence(evidence: Evidence): string {
  switch (evidence.kind) {
    case 'calls':
      return formatCalls(evidence.calls) + (evidence.isInferred ? ` at ${evidence.calls.target.place} (inferred)` : '');
    case 'wait':
      return formatWait(evidence.breakdown, evidence.wait);
    case 'growing-lag':
      return 'its lag is growing';
    case 'shrinking-lag':
      return 'its lag is shrinking';
    case 'topic':
      return `reads the topic ${evidence.topic}`;
    case 'replies':
      return `no replies to ${evidence.topic}`;
    case 'exit':
      return 'it exited when that failed';
    case 'last-words':
      return 'its exit error names it';
    case 'check':
      return 'a failing health check names it';
  }
}

/** Returns a phrase such as `48 of 50 queries failed`. */
function formatCalls({ target, calls, count, failed, slow }: CallsSymptom): string {
  const verb = failed >= slow ? 'failed' : `${chooseVerb(slow, 'is', 'are')} slow or unanswered`;
  const nouns = chooseCallNouns(calls.every(isConnections) ? { scheme: 'tcp' } : target, calls);
  return `${formatNumber(Math.max(failed, slow))} of ${formatCount(count, ...nouns)} ${verb}`;
}

/**
 * Describes only the most important effect on a service or group. Lost members come first, then consumers, then
 * requests that fail or wait.
 */
function wordEffect(victim: Victim, failedShare: number | undefined, facts: Facts): Effect {
  const effect =
    formatWithheld(victim) ?? formatLostMembers(victim) ?? formatGroupEffect(victim) ?? formatMissingSuccesses(victim);
  if (effect !== undefined) return { effect };
  return wordFailingWork(victim, failedShare) ?? { effect: formatHidden(victim) ?? formatDelay(victim, facts) };
}

function formatWithheld({ symptoms }: Victim): string | undefined {
  if (symptoms.some(({ kind }) => kind === 'locked-out')) return 'no accepted member';
  const [shed] = filterByKind('shed', symptoms);
  return shed && `${formatCount(shed.failed, 'request')} refused by the gateway in 10 s`;
}

function formatHidden({ symptoms }: Victim): string | undefined {
  const [dead] = filterByKind('dead-letters', symptoms);
  if (dead) return plain(`passes records of ${dead.loss.from} on to ${dead.loss.to}`);
  const caught = filterByKind('caught', symptoms);
  const lost = caught.find(losesWrites);
  if (lost) return plain(`${lost.caught.of} catches the error, and its writes are lost`);
  const [dry] = filterByKind('dry', symptoms);
  if (dry) return plain(`stopped sending to ${dry.route}`);
  return caught[0] && plain(`${caught[0].caught.of} catches errors`);
}

function formatLostMembers(victim: Victim): string | undefined {
  const { symptoms, link } = victim;
  const ofMembers = filterByKind('member', symptoms);
  const formatMembers = (count: number, singular: string, plural: string): string =>
    `${formatCount(count, 'member')} ${chooseVerb(count, singular, plural)}`;
  if (hasCrashedOnCause(victim)) return `${formatCount(filterByKind('crash', symptoms).length, 'member')} crashed`;
  if (ofMembers.some(({ member }) => member.failing?.cause === 'check'))
    return formatMembers(ofMembers.length, 'fails a health check', 'fail a health check');
  const refusing = ofMembers.find(({ member }) => member.failing?.refusedStatus !== undefined)?.member;
  if (refusing !== undefined) return `${refusing.nodeId} returns ${refusing.failing?.refusedStatus}`;
  const memberCount = listMembersWithSymptoms(ofMembers).length;
  if (link.to.kind === 'zone' && link.to.isCutOff)
    return formatMembers(memberCount, 'sends no heartbeats', 'send no heartbeats');
  if (link.basis === 'shared-place' && memberCount > 0) return formatMembers(memberCount, 'has failed', 'have failed');
  return undefined;
}

function formatGroupEffect({ symptoms }: Victim): string | undefined {
  const [symptom] = filterByKind('group', symptoms);
  if (symptom === undefined) return undefined;
  if (symptom.condition !== 'lags') return symptom.condition === 'unfed' ? 'missing records' : 'stuck';
  const { lagRecords, lagSeconds } = symptom.group;
  return `${formatCount(lagRecords ?? 0, 'record')} and ${formatSeconds(1000 * (lagSeconds ?? 0))} behind`;
}

function formatMissingSuccesses({ symptoms, link }: Victim): string | undefined {
  const [rejected] = filterByKind('rejected', symptoms);
  if (rejected) return plain(`${rejected.route} returns ${formatAnswer(rejected)}`);
  if (link.from.form === 'unused') return plain(`${link.from.route} is no longer used`);
  return link.from.form === 'absent' ? 'gets no requests' : undefined;
}

function wordFailingWork({ symptoms }: Victim, failedShare: number | undefined): Effect | undefined {
  const work = filterByKind('failed', symptoms);
  const worstRoute = findLargestGroup(work, ({ route }) => route);
  const failure = findCommonestFailure(worstRoute);
  if (failure === undefined) return undefined;
  const route = worstRoute[0]?.route ?? '';
  const verb = work.every(({ failures }) => failures.code === 'hung') ? 'hanging' : 'failing';
  const part = failedShare && isInTotals(route) ? `${formatShare(failedShare)} of` : 'some';
  return {
    effect: `${part} ${chooseWorkNoun(route)}s ${verb}`,
    ...(route && { detail: truncate(`${route}: ${formatFailure(failure)}`, TITLE_LENGTH_MAX) }),
  };
}

function formatDelay({ symptoms, link: { breakdown, to } }: Victim, facts: Facts): string {
  if (breakdown === undefined) return formatWaitingRoutes(filterByKind('calls', symptoms), facts);
  const { wait } = breakdown;
  const spent =
    wait && isCause(to)
      ? `; ${formatAddedShare(breakdown, wait)} is spent on its ${chooseCallNouns(wait.target)[1]}`
      : '';
  return plain(formatSlowWork(breakdown) + spent);
}

/**
 * Names the routes that wait for these calls. A route for which the member cannot tell what it waits for is named
 * only if the service waits for a single target.
 */
function formatWaitingRoutes(symptoms: readonly CallsSymptom[], facts: Facts): string {
  const awaited = symptoms.filter(({ isWaiting }) => isWaiting);
  const waiting = awaited
    .flatMap(({ calls }) => calls)
    .flatMap(({ from, to }) => getFreshReport(from, facts)?.waiting.filter(({ via = to }) => via === to) ?? []);
  if (waiting.length === 0) return '';
  if (awaited.length > 1 && !waiting.every(({ via }) => via)) return 'some requests blocked';
  const routes = [...new Set(waiting.map(({ route }) => route))].sort();
  return plain(`${formatNames(routes)} blocked`);
}
