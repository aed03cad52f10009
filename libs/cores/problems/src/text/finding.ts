/** Puts an incident into words: the rows of its causes, and what every problem says. */
import { formatCount, formatNames, formatNumber } from '@muster/explain';
import { earliest, type Facts, freshReportOf, type Watched } from '../input/facts.js';
import type { Cause } from '../links/cause.js';
import type { RatedIncident } from '../severity/severity.js';
import { requestsOf } from '../symptoms/of-work.js';
import { only } from '../symptoms/symptom.js';
import { type Context, COORDINATOR, type Service } from '../topology/topology.js';
import { otherKeysOf, passedOnSentences } from './addresses.js';
import { affectedOf } from './affected.js';
import { changeSentence, deploymentsOf } from './changes.js';
import {
  cut,
  type Description,
  type Finding,
  idsOf,
  named,
  REASON_LENGTH_MAX,
  type Row,
  sharedSentence,
  TITLE_LENGTH_MAX,
} from './description.js';
import { originWordsOf } from './environments.js';
import { impactOf } from './impact.js';
import { symptomListOf } from './symptom-list.js';
import { TABLE } from './table.js';

const DEPLOYMENTS_MAX = 5;
/** Further causes under one key are only listed as symptoms. */
const CAUSES_MAX = 2;

/** `all`: the incidents of this evaluation. */
export function findingOf(incident: RatedIncident, all: readonly RatedIncident[], context: Context): Finding {
  const { key, causes, severity, harm, ratings, victims } = incident;
  const descriptions = causes.map((cause) => (TABLE[cause.kind] as Row<Cause>)(cause, context, incident));
  const told = descriptions.slice(0, CAUSES_MAX);
  const [lead, leading] = [told[0] as Description, causes[0] as Cause];
  const { of, members: _members, openedAtUnixMs: _opened, ...fields } = lead;
  const members = descriptions.flatMap((one) => one.members ?? []);
  const cause = lead.cause ?? (of && { kind: 'service', name: of.name });
  const isDown = of !== undefined && isWhollyDown(of, lead, context.facts) && !isLesserFault(incident, all);
  const title = told.map((one) => one.title).join(', and ');
  const openedAtUnixMs = lead.openedAtUnixMs ?? earliest(leading.symptoms.map(({ sinceUnixMs }) => sinceUnixMs));
  const remarks = [
    of && serviceSentences(of, lead, told, isDown, context.facts),
    passedOnSentences(incident, all),
    remarkOn(incident, cause?.kind === 'unknown' && lead.kind !== 'back' && leading.kind !== 'slow'),
  ];
  const origin = originWordsOf(members, causes, context.facts);
  const ending = cut(`${origin.reason} ${whatChanged(leading, lead, openedAtUnixMs, context)}`, REASON_LENGTH_MAX / 2);
  const reason = cut([...told.map((one) => one.reason), ...remarks].join(' '), REASON_LENGTH_MAX - ending.length - 1);
  const services = [key, ...victims.map((one) => one.key)].flatMap((one) => context.topology.serviceAt(one) ?? []);
  const timeline = [
    ...services.flatMap((one) => deploymentsOf(one, context)).slice(0, DEPLOYMENTS_MAX),
    ...told.flatMap((one) => one.timeline ?? []),
  ];
  const [affected, symptoms] = [
    affectedOf(incident, context.facts),
    symptomListOf(incident, descriptions, context.past, origin.spread),
  ];
  const failedShare = Math.max(0, ...Array.from(ratings.values(), (one) => one.harm.failedShare ?? 0));
  return {
    key,
    ...(Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as typeof fields),
    severity,
    ...(of && { service: of.name }),
    ...(isDown && { kind: 'down' }),
    ...(cause && {
      cause: { ...(leading.isUnknown ? { kind: 'unknown' } : cause), name: cut(cause.name, TITLE_LENGTH_MAX) },
    }),
    title: cut(isDown ? `${of.name} is down: ${title}` : title, TITLE_LENGTH_MAX - origin.title.length) + origin.title,
    reason: `${reason} ${ending}`.trim(),
    advice: cut(told.map((one) => one.advice).join(' '), REASON_LENGTH_MAX),
    impact: cut(impactOf(harm), TITLE_LENGTH_MAX),
    ...named(members),
    ...otherKeysOf(incident, context),
    ...(symptoms.length > 0 && { symptoms }),
    ...(affected.length > 0 && { affected }),
    ...(failedShare > 0 && { failedShare }),
    ...(timeline.length > 0 && { timeline }),
    openedAtUnixMs,
  };
}

/** Not while a member that gets no requests from gateways still answers some. */
function isWhollyDown({ servingCount, expected }: Service, { kind }: Description, facts: Facts): boolean {
  if (servingCount > 0 || ['back', 'too-few', 'degraded'].includes(kind)) return false;
  const { count, failed } = requestsOf(expected, facts);
  const isAnswering =
    failed < count && expected.some(({ failing, status }) => failing?.cause === 'errors' || status === 'SUSPECT');
  return !isAnswering && expected.every(({ failing }) => failing?.cause !== 'stuck');
}

/** Another cause fails more requests of this service than its own routes do. */
function isLesserFault(incident: RatedIncident, all: readonly RatedIncident[]): boolean {
  const shareOf = ({ ratings }: RatedIncident): number => ratings.get(incident.key)?.harm.failedShare ?? 0;
  return incident.causes[0]?.kind === 'work' && all.some((other) => shareOf(other) > shareOf(incident));
}

/** What sets these members apart, and how many of the others serve. */
function serviceSentences(
  service: Service,
  lead: Description,
  told: readonly Description[],
  isDown: boolean,
  facts: Facts,
): string {
  const { name, all, expected, servingCount, needed } = service;
  const nodeIds = new Set(told.flatMap((one) => idsOf(one.members ?? [])));
  const members = all.filter(({ nodeId }) => nodeIds.has(nodeId));
  const apart = `${lead.cause?.kind === 'version' ? '' : sharedSentence(members, expected)} ${ejectedSentence(members, facts)}`;
  // "All" or "none" would contradict a title about a crash or some requests.
  const isObvious = needed === null && (servingCount === expected.length || servingCount === 0);
  if (isDown || isObvious || ['back', 'too-few', 'degraded'].includes(lead.kind)) return apart;
  if (name === COORDINATOR && needed !== null) {
    const mayFail = servingCount - Math.floor(needed / 2) - 1;
    return `${apart} The other coordinators go on, ${mayFail > 0 ? `and ${formatNumber(mayFail)} more may fail` : 'but one more loss would end their majority'}.`;
  }
  const rest = `${formatNumber(servingCount)} of ${formatCount(expected.length, 'member')} of ${name} ${servingCount === 1 ? 'serves' : 'serve'}`;
  return `${apart} ${rest}${needed === null ? '' : `, and its minimum is ${formatNumber(needed)}`}.`;
}

function ejectedSentence(members: readonly Watched[], facts: Facts): string {
  const nodeIds = idsOf(members.filter((one) => freshReportOf(one, facts)?.isEjected));
  if (nodeIds.length === 0) return '';
  const who = members.length === 1 ? 'It is' : `${formatNames(nodeIds)} ${nodeIds.length === 1 ? 'is' : 'are'}`;
  return `${who} ejected from the Kubernetes Service, and will be tried again.`;
}

/** Says so if the cause is not known, and lists the failing calls that are seen. */
function remarkOn({ causes: [lead], beside }: RatedIncident, isUnnamed: boolean): string {
  const targets = beside.map(({ target }) => target.name);
  const seen =
    targets.length === 0 ? '' : `The calls of ${beside[0]?.service.name} to ${formatNames(targets)} fail too.`;
  return `${isUnnamed || lead?.isUnknown ? 'The cause is not known.' : ''} ${seen}`;
}

function whatChanged(cause: Cause, lead: Description, openedAtUnixMs: number, { facts, past }: Context): string {
  const service = lead.of?.name ?? lead.service;
  if (service === undefined || cause.kind === 'address') return '';
  const nodeIds = idsOf(lead.members ?? []);
  if (cause.kind === 'slow')
    return cause.breakdown.slow[0]?.isSinceStart ? changeSentence(service, nodeIds, null, facts) : '';
  // A process that crashes at start is no member.
  const starting = only('crash', cause.symptoms).flatMap(({ crash }) => (crash.isAtStart ? crash.nodeId : []));
  const beganUnixMs = past.problems.find(({ key }) => key === cause.key)?.openedAtUnixMs ?? openedAtUnixMs;
  return changeSentence(service, starting.length > 0 ? starting : nodeIds, beganUnixMs, facts);
}
