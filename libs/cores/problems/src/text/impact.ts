/** Says in one sentence what users suffer, or that Muster sees no harm. */
import { formatCount, formatNames, formatSeconds, formatShare, formatWork, plain } from '@muster/explain';
import { ALL_ROUTES, isDestination, isHandler, USELESS_MS } from '@muster/reports';
import { extractKeyName } from '../input/facts.js';
import { findPresentShare, type Harm, type HarmKind } from '../severity/harm.js';
import type { RatedIncident } from '../severity/severity.js';
import { filterByKind, type Symptom } from '../symptoms/symptom.js';
import { nameRollout } from '../verdict/suspects.js';
import { formatAnswer, formatRejectedPart } from './of-losses.js';
import { chooseWorkNoun, joinSentences } from './phrases.js';

const formatUnobserved = (name: string, { isPartlySeen }: Harm): string =>
  `Unknown, because Muster sees ${isPartlySeen ? 'only a part' : 'none'} of the work of ${name}.`;

const formatUnread = (name: string): string => `The records in these partitions reach no member of ${name}.`;

const IMPACTS: Readonly<Record<HarmKind, (name: string, harm: Harm, symptoms: readonly Symptom[]) => string>> = {
  blind: () => 'Monitoring is impaired, so other failures may go unnoticed.',
  'kept-out': (name) => `Muster sends ${name} no requests, and lists it in no discovery answer.`,
  unrouted: (name) => `Requests for ${name} through Muster would fail. None is seen at present.`,
  'not-joined': () => 'If these agents are yours, their services are neither monitored nor routed to.',
  'no-member': (name) => `${name} has no working member left to take over.`,
  'requests-fail': (name, harm) => `${formatShare(findPresentShare(harm) ?? 0)} of requests to ${name} are failing.`,
  'route-fails': (name, { route }) =>
    route
      ? `Most ${chooseWorkNoun(route)}s are failing for ${formatWork(route)} in ${name}.`
      : `Most requests to ${name} are failing.`,
  'part-fails': formatFailingPart,
  'requests-rejected': formatRejected,
  'replies-missing': (name, { lostShare = 1 }) =>
    `${lostShare > 0 ? formatShare(lostShare) : 'Some'} of these messages from ${name} get no reply.`,
  'connections-reset': (name) => `New connections to ${name} are being reset. Muster cannot count those requests.`,
  'no-traffic': (name) => `Users cannot reach ${name}.`,
  'work-hangs': (name) => `Requests or jobs in ${name} are hanging.`,
  'only-stalling': (name) => `Requests to ${name} wait during each freeze, and no other member can take them.`,
  'too-slow': (name) => `Many requests or jobs in ${name} take over ${formatSeconds(USELESS_MS)}.`,
  'messages-lost': (name) => `Messages from ${name} are not being delivered.`,
  'writes-lost': (name) => `${name} reports success, but its database writes are lost.`,
  'calls-lost': (name) => `${name} reports success, but the changes that it sends to another server are lost.`,
  'records-given-up': formatPassedOn,
  'records-passed-on': formatPassedOn,
  'consumers-stopped': (name) => `Messages for ${name} are not being processed.`,
  'records-unread': formatUnread,
  'some-unread': formatUnread,
  'job-undone': () => 'The job is not getting done.',
  'below-minimum': (name) => `${name} has fewer members than it needs.`,
  unobserved: formatUnobserved,
  'some-fail': (name, { key }) =>
    key.startsWith('service/') ? `Some requests or jobs in ${name} are failing.` : 'Its runs are failing.',
  'some-rejected': formatRejected,
  'some-refused': (name) => `Some requests to ${name} return 4xx while its calls fail.`,
  'errors-caught': (name) => `${name} reports success, but its results may be wrong.`,
  'output-stopped': (name) => `Consumers of the output of ${name} get nothing. That may be intended.`,
  'route-unused': (name, { route = '' }) => `Nothing reaches ${formatWork(route)} in ${name}. That may be intended.`,
  'job-missed': () => 'The work of this job is not getting done.',
  'less-traffic': (name) => `Users cannot reach ${name}, unless it was retired on purpose.`,
  lag: (name) => `Messages for ${name} are being processed late.`,
  slow: (name, { isPartlySeen }) =>
    `${name} is slower than usual${isPartlySeen ? '' : ', but still completes its work'}.`,
  'reserve-lost': formatReserveLost,
  'not-known': formatUnobserved,
  'less-seen': () => 'Monitoring is degraded, so failures may be reported late or missed.',
  'was-blind': () => 'Failures that began and ended in that time were not reported. Muster is watching again.',
  none: () => 'Muster sees no harm to users so far.',
};

function formatFailingPart(name: string, { route = '' }: Harm, symptoms: readonly Symptom[]): string {
  const { sinceOnset } = filterByKind('failed', symptoms).find((symptom) => symptom.route === route) ?? {};
  const part = sinceOnset ? `${formatShare(sinceOnset.latest.failed / sinceOnset.latest.count)} of` : 'Many';
  return `${part} ${chooseWorkNoun(route)}s are failing for ${formatWork(route)} in ${name}.`;
}

function formatRejected(name: string, { route }: Harm, symptoms: readonly Symptom[]): string {
  const rejected = filterByKind('rejected', symptoms).find((symptom) => !route || symptom.route === route);
  const where = `${route ? `${formatWork(route)} in ` : ''}${name}`;
  if (rejected === undefined) return `Requests to ${where} that used to succeed now return 4xx.`;
  return `${formatRejectedPart(rejected)} to ${where} that used to succeed now return ${formatAnswer(rejected)}.`;
}

function formatPassedOn(name: string, { route }: Harm, symptoms: readonly Symptom[]): string {
  const dead = filterByKind('dead-letters', symptoms).find(({ loss }) => loss.handler === route);
  if (dead === undefined) return `${name} passes records on to another topic, instead of processing them.`;
  const { latest, from, to } = dead.loss;
  const fate = dead.isRetried ? `take a detour through ${to}` : `end up in ${to}, unprocessed`;
  return `${formatShare(latest.failed / latest.count)} of the records that ${name} reads from ${from} ${fate}.`;
}

/** A member that is near a limit still reports its requests, so only other trouble can hide failures. */
function formatReserveLost(name: string, _harm: Harm, symptoms: readonly Symptom[]): string {
  const mayHideFailures = symptoms.some(({ kind }) => kind !== 'limit');
  const unseen = mayHideFailures ? ' Any requests sent to a failed member are not counted.' : '';
  return `${name} is still serving, with less spare capacity.${unseen}`;
}

/** Gives the share that fails, for the whole service if that was measured, and otherwise for a new release. */
function formatFailingShare(name: string, harm: Harm, symptoms: readonly Symptom[]): string | undefined {
  const failedShare = findPresentShare(harm);
  const format = (share: number, what: string): string =>
    `${share < 0.01 ? 'Under 1%' : formatShare(share)} of ${what} are failing.`;
  if (failedShare !== undefined) return format(failedShare, `requests to ${name}`);
  const [version] = filterByKind('version', symptoms);
  if (version === undefined) return undefined;
  const { route, own: onNew } = version.rollout.blame;
  const where = route === ALL_ROUTES ? `to ${name}` : `for ${route} in ${name}`;
  return format(onNew.failed / onNew.count, `requests ${where} on ${nameRollout(version.rollout)}`);
}

/**
 * Words an incident that has done no harm. Its details may still count failed calls or messages, so the sentence
 * admits those first.
 */
function formatHarmless({ symptoms, recovering }: RatedIncident): string | undefined {
  const listNames = (parties: readonly { readonly key: string }[]): string[] => [
    ...new Set(parties.map(({ key }) => extractKeyName(key))),
  ];
  if (recovering.length > 0) return `Some work in ${formatNames(listNames(recovering))} may still be failing.`;
  const calls = filterByKind('calls', symptoms);
  const failing = [...calls.filter(({ failed }) => failed > 0), ...filterByKind('external', symptoms)];
  const callers = listNames(failing.length > 0 ? failing : calls);
  if (callers.length === 0) return undefined;
  const areMessages = calls.length > 0 && calls.every((symptom) => symptom.calls.every(({ to }) => isDestination(to)));
  const trouble = failing.length > 0 ? 'are failing' : 'are not getting through';
  const ownWork = `${callers.length > 1 ? 'their' : 'its'} own requests or jobs`;
  return `${areMessages ? 'Messages' : 'Calls'} from ${formatNames(callers)} ${trouble}, but Muster sees no harm from that to ${ownWork}.`;
}

/** Names all services that have no member left, because naming one would suggest that the others work. */
export function formatIncidentImpact(incident: RatedIncident): string {
  const { harm, ratings, symptoms } = incident;
  const harmless = harm.kind === 'none' ? formatHarmless(incident) : undefined;
  if (harmless !== undefined) return plain(harmless);
  const unserved = [...ratings.values()].filter((rating) => rating.harm.kind === 'no-member');
  if (harm.kind !== 'no-member' || unserved.length < 2) return formatImpact(harm, symptoms);
  const names = unserved.map((rating) => extractKeyName(rating.harm.key));
  return plain(`${formatNames(names, 5)} have no working member left.`);
}

export function formatImpact(harm: Harm, symptoms: readonly Symptom[] = []): string {
  const name = harm.key.startsWith('group/') ? `the group ${extractKeyName(harm.key)}` : extractKeyName(harm.key);
  const own = symptoms.filter(({ key }) => key === harm.key);
  const withShare = harm.kind === 'some-fail' ? formatFailingShare(name, harm, own) : undefined;
  return plain(joinSentences(withShare ?? IMPACTS[harm.kind](name, harm, own), formatClients(own)));
}

/** The clients of different routes may be the same ones, so the largest number stands for all. */
function formatClients(symptoms: readonly Symptom[]): string {
  const losses = filterByKind('loss', symptoms).filter(({ route }) => !isHandler(route));
  const hurt = Math.max(0, ...losses.map(({ loss }) => loss.clients?.hurt ?? 0));
  if (hurt === 0) return '';
  return hurt === 1 ? 'One client is affected.' : `About ${formatCount(hurt, 'client')} are affected.`;
}
