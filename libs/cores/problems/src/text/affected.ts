/** How each victim of an incident suffers, and what ties it to the cause. */
import type { Affected } from '@muster/contracts';
import { formatCount, formatNames, formatNumber, formatSeconds, formatShare, plain } from '@muster/explain';
import { commonest, formatFailure, isConnections, isInTotals, nounsOf, worstOf } from '@muster/reports';
import type { Victim } from '../incidents/incidents.js';
import { type Facts, freshReportOf, nameIn } from '../input/facts.js';
import { isCause, type Link } from '../links/graph.js';
import type { RatedIncident } from '../severity/severity.js';
import { type CallsSymptom, membersOf, only } from '../symptoms/symptom.js';
import { cut, nounOf, TITLE_LENGTH_MAX } from './description.js';
import { formatShareOf, formatSlowWork, formatWait } from './of-slowdowns.js';

export const AFFECTED_MAX = 100;

export function affectedOf(incident: RatedIncident, facts: Facts): Affected[] {
  const known = new Set<string>();
  const throughOf = (key: string, through: string): string =>
    known.add(key).has(through) && through !== key ? through : incident.key;
  const victims = incident.victims.slice(0, AFFECTED_MAX).map((victim): Affected => {
    const { key, link, symptoms } = victim;
    const { severity, harm } = incident.ratings.get(key) ?? {};
    const isOwnProblem = symptoms.some((one) => one.isMaterial && one.kind !== 'calls');
    return {
      key,
      name: key.startsWith('group/') ? `group ${plain(nameIn(key))}` : nameIn(key),
      through: throughOf(key, link.to.key),
      evidence: plain(evidenceOf(link)),
      ...effectOf(victim, harm?.failedShare, facts),
      ...(isOwnProblem && { severity }),
    };
  });
  const recovering = incident.recovering
    .filter(({ key }) => !known.has(key))
    .map(({ key, name, through, severity }) => ({
      key,
      name,
      through: throughOf(key, through),
      evidence: '',
      effect: 'not recovered yet',
      ...(severity && { severity }),
    }));
  return [...victims, ...recovering].slice(0, AFFECTED_MAX);
}

function evidenceOf({ from, to, basis, breakdown, topic }: Link): string {
  if (from.kind === 'calls')
    return formatCalls(from) + (basis === 'upstream' ? ` at ${from.target.place} (inferred)` : '');
  if (to.kind === 'calls') return formatCalls(to);
  if (breakdown?.wait) return formatWait(breakdown, breakdown.wait);
  if (from.kind === 'group' && from.condition === 'lags')
    return from.group.state === 'catching-up' ? 'its lag shrinks' : 'its lag grows';
  if (basis === 'topic') return from.kind === 'group' ? `reads the topic ${topic}` : `no replies to ${topic}`;
  if (from.kind === 'crash' && basis === 'inferred') return 'it exited when that failed';
  if (basis === 'named') return from.kind === 'crash' ? 'last words name it' : 'a check names it';
  return '';
}

/** `48 of 50 queries fail`. */
function formatCalls({ target, calls, count, failed, slow }: CallsSymptom): string {
  const verb = failed >= slow ? (failed === 1 ? 'fails' : 'fail') : `${slow === 1 ? 'is' : 'are'} slow or unanswered`;
  const nouns = nounsOf(calls.every(isConnections) ? { scheme: 'tcp' } : target, calls);
  return `${formatNumber(Math.max(failed, slow))} of ${formatCount(count, ...nouns)} ${verb}`;
}

function effectOf(
  { symptoms, link }: Victim,
  failedShare: number | undefined,
  facts: Facts,
): Pick<Affected, 'effect' | 'detail'> {
  const [crashes, members, work] = [only('crash', symptoms), only('member', symptoms), only('work', symptoms)];
  const counted = (count: number, one: string, many = one): string =>
    `${formatCount(count, 'member')} ${count === 1 ? one : many}`;
  const group = only('group', symptoms)[0];
  if (link.from.kind === 'crash' && link.basis !== 'shared-place')
    return { effect: counted(crashes.length, 'crashed on it') };
  if (members.some(({ member }) => member.failing?.cause === 'check'))
    return { effect: counted(members.length, 'fails a check', 'fail a check') };
  if (link.to.kind === 'zone' && link.to.isCutOff)
    return { effect: counted(membersOf(members).length, 'is silent', 'are silent') };
  if (link.basis === 'shared-place' && members.length > 0)
    return { effect: counted(membersOf(members).length, 'has failed', 'have failed') };
  if (group?.condition === 'lags')
    return {
      effect: `${formatCount(group.group.lagRecords ?? 0, 'record')} and ${formatSeconds(1000 * (group.group.lagSeconds ?? 0))} behind`,
    };
  if (group) return { effect: group.condition === 'unfed' ? 'it misses records' : 'it is stuck' };
  const [rejected] = only('rejected', symptoms);
  if (rejected) return { effect: plain(`it answers ${rejected.route || 'its requests'} with ${rejected.status}`) };
  if (link.from.kind === 'absent') return { effect: 'its requests have stopped' };
  const worst = commonest([...work, ...only('rise', symptoms)], ({ route }) => route);
  const [route = '', failure] = [worst[0]?.route, worstOf(worst)];
  if (failure !== undefined) {
    const verb = [...work, ...worst].every(({ failures }) => failures.code === 'hung') ? 'hang' : 'fail';
    return {
      effect: `${failedShare && isInTotals(route) ? formatShare(failedShare) : 'some'} of its ${nounOf(route)}s ${verb}`,
      ...(route && { detail: cut(`${route}: ${formatFailure(failure)}`, TITLE_LENGTH_MAX) }),
    };
  }
  const { breakdown } = link;
  if (breakdown === undefined) return { effect: waitingIn(only('calls', symptoms), facts) };
  const { wait } = breakdown;
  const spent =
    wait && isCause(link.to) ? `; ${formatShareOf(breakdown, wait)} is spent on its ${nounsOf(wait.target)[1]}` : '';
  return { effect: plain(formatSlowWork(breakdown) + spent) };
}

/** Where agents do not say what their routes wait for, those are named only if the service waits on nothing else. */
function waitingIn(all: readonly CallsSymptom[], facts: Facts): string {
  const own = all.filter(({ isWaiting }) => isWaiting);
  const waiting = own
    .flatMap(({ calls }) => calls)
    .flatMap(({ from, to }) => freshReportOf(from, facts)?.waiting.filter(({ via = to }) => via === to) ?? []);
  if (waiting.length === 0) return '';
  if (own.length > 1 && !waiting.every(({ via }) => via)) return 'some of its requests wait';
  const routes = [...new Set(waiting.map(({ route }) => route))].sort();
  return plain(`${formatNames(routes)} ${routes.length === 1 ? 'waits' : 'wait'}`);
}
