/**
 * Decides which harm a cause is presumed to do where no symptom can show the harm. That happens when no member is left
 * to report, or when Muster does not observe a service's requests, messages or jobs.
 */
import type { EvidenceKind } from '@muster/contracts';
import { HANDFUL, listCallingServices, ORDINARY_SHARE } from '@muster/reports';
import type { Facts } from '../input/facts.js';
import { isAnyBlindTo, mayHideTrouble } from '../input/observation.js';
import type { Cause, CauseOf, ZoneCause } from '../links/cause.js';
import { getTraits } from '../links/traits.js';
import { isOnlyWaiting } from '../links/waits.js';
import { type CallsSymptom, filterByKind, isOf, type Symptom } from '../symptoms/symptom.js';
import { type Context, isObserved, type Service } from '../topology/topology.js';
import type { Harm } from './harm.js';
import { assessLoss } from './observed-harm.js';

/** A member that lacks any of these kinds may have harmed work that it has not reported. */
const EVIDENCE_OF_HARM: readonly EvidenceKind[] = [
  'work',
  'unfinished',
  'handler-failures',
  'full-counts',
  'prompt-reports',
];

/** Returns the harms that a cause is presumed to do. `symptoms` holds all symptoms of the cause's incident. */
export function presumeHarms(cause: Cause, symptoms: readonly Symptom[], context: Context): Harm[] {
  if (cause.kind === 'unanswered') return [{ kind: assessLoss(cause.service) ?? 'none', key: cause.key }];
  if (cause.kind === 'absent') return presumeOutage(cause);
  if (cause.kind === 'zone') return presumeHarmsOfZone(cause, symptoms, context);
  const ofSuspects = cause.kind === 'place' ? presumeSuspectsLost(cause) : [];
  const services = isVital(cause) ? listServices(symptoms, context) : [];
  return [...ofSuspects, ...services.flatMap((service) => presumeUnseenHarm(service, symptoms, context))];
}

function presumeUnseenHarm(service: Service, symptoms: readonly Symptom[], { facts }: Context): Harm[] {
  if (!isObserved(service, facts)) return [toUnobservedHarm(service)];
  const isPartlySeen = filterByKind('calls', symptoms).some(
    (calls) => calls.service === service && mayHarmUnseen(calls, facts),
  );
  return isPartlySeen ? [{ ...toUnobservedHarm(service), isPartlySeen }] : [];
}

/** True if work that these calls harm may go unreported, because it hangs or because its handler cannot fail. */
function mayHarmUnseen({ service, calls }: CallsSymptom, facts: Facts): boolean {
  const mayHang = calls.some(isOnlyWaiting) && isAnyBlindTo(service.expected, ['unfinished'], facts);
  return mayHang || isAnyBlindTo(service.expected, ['handler-failures'], facts);
}

/** A service is called unharmed, or merely slow, only if its members would have reported anything worse. */
export function doubtHarmless(harm: Harm, { facts, topology }: Context): Harm {
  const service = harm.kind === 'none' || harm.kind === 'slow' ? topology.findServiceByKey(harm.key) : undefined;
  const members = service?.serving ?? [];
  const hasUncountedWork = members.some((member) => facts.reports?.findReport(member)?.observation.uncounted);
  if (!service || !(hasUncountedWork || mayHideTrouble(members, facts, EVIDENCE_OF_HARM))) return harm;
  if (harm.kind === 'slow') return { ...harm, isPartlySeen: true };
  return { kind: 'not-known', key: harm.key, isPartlySeen: isObserved(service, facts) };
}

/** If two public services lose their traffic together, treat it as an outage, and not as a planned shutdown. */
function presumeOutage({ key, symptoms }: CauseOf<'absent'>): Harm[] {
  const busyCount = symptoms.filter(({ loss }) => loss.good + loss.lost >= HANDFUL).length;
  return busyCount > 1 ? [{ kind: 'no-traffic', key }] : [];
}

function presumeHarmsOfZone(cause: ZoneCause, symptoms: readonly Symptom[], context: Context): Harm[] {
  const isComingBack = cause.back.length > cause.lost.length;
  if (isComingBack) return [];
  if (cause.zone === null || cause.isCutOff) return [{ kind: 'blind', key: cause.key }];
  const services = isVital(cause) ? listServices(symptoms, context) : [];
  // No harm is presumed for unobserved services if Muster observes the requests, messages or jobs of any service in the
  // zone. The observed service then shows how much harm the loss does.
  const isAnyObserved = services.some((service) => isObserved(service, context.facts));
  return [...presumeSuspectsLost(cause), ...(isAnyObserved ? [] : services.map(toUnobservedHarm))];
}

/**
 * Counts SUSPECT members as lost, for a whole host or zone that has fallen silent. Elsewhere a single SUSPECT member
 * does no harm yet.
 */
const presumeSuspectsLost = ({ symptoms }: Cause): Harm[] =>
  filterByKind('member', symptoms).flatMap(({ key, service, member }) => {
    const kind = member.status === 'SUSPECT' ? assessLoss(service, member) : undefined;
    return kind === undefined ? [] : { kind, key };
  });

/**
 * Returns true if services usually cannot work without what has failed. That is not presumed of an HTTP server that
 * fails for only one calling service, nor of a server that other callers still reach.
 */
function isVital(cause: Cause): boolean {
  if (!getTraits(cause).pagesIfUnobserved) return false;
  if (cause.kind === 'address') return isVital(cause.server);
  if (cause.kind !== 'dependency') return true;
  const { scheme, failing } = cause.target;
  const mayBeOptional = scheme.startsWith('http') && listCallingServices(failing).length <= 1;
  return !cause.isPartial && !mayBeOptional;
}

const listServices = (symptoms: readonly Symptom[], { topology }: Context): Service[] => [
  ...new Set(symptoms.flatMap(({ key }) => topology.findServiceByKey(key) ?? [])),
];

const toUnobservedHarm = ({ key }: Service): Harm => ({ kind: 'unobserved', key });

/**
 * Presumes that the harm goes on if no request or call has been tried since the last failure. This rule is applied only
 * to problems that are already critical, because a pause in the traffic is no repair.
 */
export function presumeUntriedStillFails(symptoms: readonly Symptom[]): Harm[] {
  const reports = [
    ...filterByKind('calls', symptoms).flatMap(({ calls }) => calls),
    ...filterByKind('failed', symptoms),
  ];
  const isUntried = reports.length > 0 && reports.every(({ n, failures }) => n === 0 && Boolean(failures?.streak));
  const sufferer = symptoms.find((symptom) => isOf(symptom, 'calls', 'failed'));
  return sufferer !== undefined && isUntried ? [{ kind: 'unobserved', key: sufferer.key }] : [];
}

/**
 * Presumes that the harm goes on while a route's account shows the loss of a tenth. This rule too is applied only to
 * problems that have been critical, because the last seconds of a quiet route often hold few failures by chance.
 */
export const presumeLossGoesOn = (symptoms: readonly Symptom[]): Harm[] =>
  filterByKind('failed', symptoms)
    .filter(({ sinceOnset, isOnTop }) => !isOnTop && (sinceOnset?.share ?? 0) >= ORDINARY_SHARE)
    .map(({ key, route }) => ({ kind: 'part-fails', key, route }));
