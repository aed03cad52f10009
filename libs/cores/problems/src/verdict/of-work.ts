/** Judges the causes that lie in the requests, messages and jobs of a service. */
import type { Failures, RouteReport } from '@muster/contracts';
import { ALL_ROUTES, classifyFailure, findLargestGroup, isJob, findCommonestFailure } from '@muster/reports';
import { type Facts, getFreshReport, extractKeyName } from '../input/facts.js';
import { type Fault, isFault } from '../input/fault.js';
import type { CauseOf } from '../links/cause.js';
import { classifyClientFault } from '../symptoms/of-calls.js';
import { ANY_ROUTE, type RejectedSymptom } from '../symptoms/loss.js';
import { type ClientSymptom, listMembersWithSymptoms } from '../symptoms/symptom.js';
import { blameEntry, blameExternalHosts, blameServer, blameVersion } from './suspects.js';
import type { Judge } from './verdict.js';

/** Converts the class of a failure to a fault. A class that only a newer agent knows becomes the fault `other`. */
function toFault(failure: Failures): Fault {
  const failureClass: string = classifyFailure(failure);
  return isFault(failureClass) ? failureClass : 'other';
}

function findWorkFault({ routes: [worstRoute = []], blame }: CauseOf<'work'>): Fault | undefined {
  const route = worstRoute[0]?.route ?? ANY_ROUTE;
  if (isJob(route)) return 'job';
  const failure = route === ANY_ROUTE ? undefined : findCommonestFailure(worstRoute);
  if (failure === undefined || ['call', 'outlier', 'unknown'].includes(blame)) return undefined;
  return failure.class === undefined ? undefined : toFault(failure);
}

export const judgeWork: Judge<'work'> = (cause) => ({
  kind: 'failing',
  fault: findWorkFault(cause),
  faultyService: cause.service,
  members: listMembersWithSymptoms(cause.routes.flat().filter(({ isGradual }) => !isGradual)),
});

/** Returns true if the rollout is blamed for the failures of this route. */
export const isBlamedRoute = ({ version }: CauseOf<'version'>, { route }: RouteReport): boolean =>
  version.rollout.blame.route === ALL_ROUTES || route === version.rollout.blame.route;

function findVersionFault(cause: CauseOf<'version'>, facts: Facts): Fault | undefined {
  const reports = cause.version.members.flatMap((member) => getFreshReport(member, facts) ?? []);
  const findWorst = (routes: readonly RouteReport[]): Failures | undefined =>
    findCommonestFailure(routes.filter((route) => isBlamedRoute(cause, route)));
  // If the current report window has no failure, the previous window is used, so that the fault of a rarely failing
  // version does not come and go.
  const failure =
    findWorst(reports.flatMap(({ routes }) => routes)) ??
    findWorst(reports.flatMap(({ earlierRoutes }) => earlierRoutes));
  return failure?.class === undefined ? undefined : toFault(failure);
}

export const judgeVersion: Judge<'version'> = (cause, { facts }) => ({
  kind: 'failing',
  fault: findVersionFault(cause, facts),
  suspect: blameVersion(cause.version.rollout, cause.service.name),
  faultyService: cause.service,
  members: cause.version.members,
});

/**
 * Lists the symptoms of the failing client library. If the clients for several targets fail, only the symptoms for the
 * target with the most symptoms are listed.
 */
export const listFailingClients = ({ symptoms }: CauseOf<'client'>): readonly ClientSymptom[] =>
  findLargestGroup(symptoms, ({ to }) => to);

export const judgeClient: Judge<'client'> = (cause) => {
  const clients = listFailingClients(cause);
  return {
    kind: 'failing',
    fault: classifyClientFault({ failures: findCommonestFailure(clients) }),
    faultyService: cause.service,
    members: listMembersWithSymptoms(clients),
  };
};

export const judgeRise: Judge<'rise'> = ({ key, target }, { topology }) => ({
  kind: 'failing',
  fault: undefined,
  ...(target.service === null
    ? { suspect: blameServer({ scheme: target.scheme, place: extractKeyName(key) }) }
    : { faultyService: topology.getService(target.service) }),
});

/**
 * Returns the symptom that says that the whole service rejects requests, or else the first symptom of a single route.
 */
export const findLeadingRejection = ({ symptoms }: CauseOf<'rejected'>): RejectedSymptom =>
  symptoms.find(({ route }) => route === ANY_ROUTE) ?? (symptoms[0] as RejectedSymptom);

export type RejectionFault = Extract<Fault, 'redirected' | 'denied' | 'not-found' | 'throttled' | 'invalid'>;

export function classifyRejection(status: number): RejectionFault {
  if (status < 400) return 'redirected';
  if (status === 401 || status === 403) return 'denied';
  if (status === 404 || status === 405 || status === 410) return 'not-found';
  return status === 429 ? 'throttled' : 'invalid';
}

export const judgeRejection: Judge<'rejected'> = (cause) => ({
  kind: 'failing',
  fault: classifyRejection(findLeadingRejection(cause).status),
  faultyService: cause.service,
  members: cause.service.expected,
});

export const judgeAbsence: Judge<'absent'> = ({ service, symptoms }) => ({
  kind: 'failing',
  fault: 'no-traffic',
  suspect: blameEntry(symptoms.map((symptom) => symptom.service.name)),
  service: service.name,
});

export const judgeExternalHosts: Judge<'external'> = ({ service }) => ({
  kind: 'failing',
  fault: undefined,
  suspect: blameExternalHosts(service.name),
  service: service.name,
});
