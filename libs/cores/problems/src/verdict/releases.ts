/** Finds the release that a cause may have come with. Each row describes the trouble, and `findSuspectRelease` compares. */
import type { Failures } from '@muster/contracts';
import { ALL_ROUTES, findCommonestFailure, type Target } from '@muster/reports';
import { hasWaited } from '../input/errors.js';
import { convertToUnixMs } from '../input/facts.js';
import type { Cause, CauseOf } from '../links/cause.js';
import type { CauseKind } from '../links/traits.js';
import { ANY_ROUTE, type WorkSymptom } from '../symptoms/loss.js';
import { findOnset, listMembersWithSymptoms, type Symptom } from '../symptoms/symptom.js';
import { findSuspectRelease, type SuspectRelease, type Trouble } from '../topology/rollouts.js';
import type { Context, Service } from '../topology/topology.js';
import { listMembersNearLimit } from './of-members.js';
import { findLatestCrash } from './of-targets.js';
import { findLeadingRejection, listFailingClients } from './of-work.js';
import type { ServiceRelease } from './verdict.js';

type Finder<Of> = (cause: Of, context: Context) => ServiceRelease | undefined;
type OfService = { readonly service: Service; readonly symptoms: readonly Symptom[] };

const attribute = ({ name }: Service, release: SuspectRelease | undefined): ServiceRelease | undefined =>
  release && { ...release, service: name };

const compare = (service: Service | undefined, trouble: Trouble, { facts }: Context): ServiceRelease | undefined =>
  service && attribute(service, findSuspectRelease(service, trouble, facts));

/** Returns the figures of a loss that only the totals of the whole service show. */
export const findGradualLoss = ([first, ...others]: readonly WorkSymptom[]): WorkSymptom['sinceOnset'] =>
  first?.isGradual && others.length === 0 ? first.sinceOnset : undefined;

/** Returns the commonest failure of a route. Members that report no routes report no errors either. */
export const findRouteFailure = (symptoms: readonly WorkSymptom[]): Failures | undefined =>
  (symptoms[0]?.route ?? ANY_ROUTE) === ANY_ROUTE ? undefined : findCommonestFailure(symptoms);

const findOfWork: Finder<CauseOf<'work'>> = ({ service, routes, blame }, context) => {
  const [worstRoute = []] = routes;
  const failure = findRouteFailure(worstRoute);
  // A failure whose class names an exhausted resource may come long after the release that leaks it.
  const mayLeak = blame === 'class' && failure?.class !== 'schema';
  const isCountedLate = failure && hasWaited(failure);
  const work = { name: worstRoute[0]?.route ?? ANY_ROUTE, outcome: 'failed', isCountedLate } as const;
  const dated = !mayLeak && { work, sinceUnixMs: findOnset(worstRoute) };
  const placed = !findGradualLoss(worstRoute) && { members: listMembersWithSymptoms(routes.flat()) };
  return compare(service, { ...dated, ...placed }, context);
};

const findOfCrashes: Finder<CauseOf<'crash'>> = ({ service, symptoms }, context) => {
  const { nodeId, version, tags, isAtStart } = findLatestCrash(symptoms);
  const members = [{ nodeId, tags: { ...tags, ...(version !== undefined && { version }) } }];
  const sinceUnixMs = context.facts.nowUnixMs - Math.max(...symptoms.map(({ crash }) => crash.firstAgoMs));
  // A process that crashes after its start may have a leak, so only a crash at the start is dated.
  const dated = isAtStart && {
    work: { name: ALL_ROUTES, outcome: 'unstarted' } as const,
    isFromStart: true,
    sinceUnixMs,
  };
  return compare(service, { members, peers: service.serving, ...dated }, context);
};

const findOfRejection: Finder<CauseOf<'rejected'>> = (cause, context) => {
  const { route: name, sinceUnixMs } = findLeadingRejection(cause);
  return compare(cause.service, { work: { name, outcome: 'rejected' }, sinceUnixMs }, context);
};

const findOfAddress: Finder<CauseOf<'address'>> = ({ service, added: { now } }, context) => {
  const sinceUnixMs = convertToUnixMs((context.facts.reports?.nowMs ?? 0) - now.startedMs, context.facts);
  return compare(service, { members: [now], sinceUnixMs, isFromStart: true }, context);
};

const findOfUnread: Finder<CauseOf<'unread'>> = ({ receiver, target, symptoms }, context) => {
  const work = { name: target.failing[0]?.to ?? '', outcome: 'unhandled' } as const;
  return compare(receiver, { work, sinceUnixMs: findOnset(symptoms) }, context);
};

const findAtOnset: Finder<OfService> = ({ service, symptoms: [leading] }, context) =>
  compare(service, { sinceUnixMs: leading?.sinceUnixMs }, context);

/** Only the callers see this trouble, so nothing but its onset ties it to the callee's release. */
const findOfCallee: Finder<{ readonly target: Target; readonly symptoms: readonly Symptom[] }> = (cause, context) =>
  compare(context.topology.findServiceByKey(cause.target.key), { sinceUnixMs: findOnset(cause.symptoms) }, context);

const FINDERS: { readonly [Kind in CauseKind]?: Finder<CauseOf<Kind>> } = {
  work: findOfWork,
  crash: findOfCrashes,
  rejected: findOfRejection,
  address: findOfAddress,
  unread: findOfUnread,
  version: ({ service, version }) => attribute(service, version.rollout),
  slow: ({ breakdown, rollout }) => attribute(breakdown.service, rollout),
  caller: ({ service, rollout, isUnknown }) => attribute(service, rollout && { ...rollout, isWorse: !isUnknown }),
  client: (cause, context) =>
    compare(cause.service, { members: listMembersWithSymptoms(listFailingClients(cause)) }, context),
  limit: (cause, context) => compare(cause.service, { members: listMembersNearLimit(cause) }, context),
  'thread-pool': ({ service, members, symptoms }, context) =>
    compare(service, { members, sinceUnixMs: findOnset(symptoms) }, context),
  caught: ({ service, symptoms }, context) =>
    compare(service, { members: listMembersWithSymptoms(symptoms), sinceUnixMs: findOnset(symptoms) }, context),
  'dead-letters': findAtOnset,
  dry: findAtOnset,
  unconsumed: findAtOnset,
  unused: findAtOnset,
  absent: findAtOnset,
  messages: findOfCallee,
  callers: findOfCallee,
  'error-answers': findOfCallee,
  unreached: findOfCallee,
  connection: findOfCallee,
};

/** Returns the recent release that the comparison does not clear of this cause. */
export const findRelease: Finder<Cause> = (cause, context) =>
  (FINDERS[cause.kind] as Finder<Cause> | undefined)?.(cause, context);
