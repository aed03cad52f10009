/** Decides what is wrong with each cause of an incident, and what kind of party is to blame for it. */
import type { Failures, RouteReport } from '@muster/contracts';
import {
  ALL_ROUTES,
  classOf,
  commonest,
  errorOf,
  findServerError,
  isJob,
  type ServerError,
  stepOf,
  type Target,
  worstOf,
} from '@muster/reports';
import { isBug } from '../input/errors.js';
import { type Facts, freshReportOf, type Watched } from '../input/facts.js';
import { isBack, isHandlerTooSlow, wasRestarted } from '../input/prose.js';
import type { Cause, CauseOf } from '../links/cause.js';
import { clientFaultOf } from '../symptoms/of-calls.js';
import { ANY_ROUTE, membersOf } from '../symptoms/symptom.js';
import { NO_ZONE } from '../topology/members.js';
import { type Fault, isFault } from './fault.js';

/**
 * The kind of party that is to blame. `source` is whatever the key of the problem names, such as the service or the
 * server. `way` is the way from some callers to it. `unknown` means that the evidence names nobody.
 */
export type Culprit = 'source' | 'way' | 'unknown';

export interface Faults {
  /** The fault of the leading cause. It is absent if the evidence does not say. */
  readonly fault: Fault | undefined;
  /** The faults of further causes that are as severe. A lesser one is no reason to page again. */
  readonly otherFaults: readonly Fault[];
  readonly culprit: Culprit;
}

/** `causes` has the leading cause first. */
export function findFaults(causes: readonly Cause[], facts: Facts): Faults {
  const [fault, ...others] = causes.map((cause) => (RULES[cause.kind] as Rule<Cause>)(cause, facts));
  return {
    fault,
    otherFaults: others.filter((other) => other !== undefined),
    culprit: causes[0] === undefined ? 'unknown' : culpritOf(causes[0]),
  };
}

function culpritOf(cause: Cause): Culprit {
  if (cause.isUnknown) return 'unknown';
  if (cause.kind === 'connection' || cause.kind === 'restart') return 'way';
  if (cause.kind === 'dependency') return cause.isPartial ? 'way' : 'source';
  if (cause.kind === 'zone') return cause.zone === null || cause.zone === NO_ZONE ? 'unknown' : 'source';
  if (cause.kind !== 'slow' || cause.rollout !== undefined) return 'source';
  if (cause.breakdown.fault === 'unknown') return 'unknown';
  return cause.breakdown.fault === 'connection' ? 'way' : 'source';
}

const SERVER_FAULTS: Readonly<Record<ServerError, Fault>> = {
  'postgres-read-only': 'read-only',
  'mysql-read-only': 'read-only',
  'redis-read-only': 'read-only',
  'mysql-option': 'read-only',
  'postgres-lock': 'unresponsive',
  'mysql-lock': 'unresponsive',
  'disk-full': 'server-disk-full',
  'postgres-protocol': 'server-errors',
  'redis-memory': 'server-memory-full',
  'redis-cannot-save': 'server-disk-full',
  'certificate-expired': 'certificate',
  'certificate-name': 'certificate',
  'certificate-untrusted': 'certificate',
};

function faultOfServer({ failing }: Target): Fault {
  const commonestFailure = worstOf(failing);
  const commonestClass = commonestFailure && classOf(commonestFailure);
  if (commonestClass === 'auth' || commonestClass === 'overload') return commonestClass;
  const error = errorOf(failing);
  const serverError = findServerError(error);
  if (serverError !== undefined) return SERVER_FAULTS[serverError];
  const errorClass = error === undefined ? 'timeout' : classOf(error);
  const failsBeforeSending = errorClass === 'connect' || stepOf(failing) !== '';
  if (failsBeforeSending) return 'unreachable';
  return errorClass === 'timeout' || errorClass === 'pool' ? 'unresponsive' : 'server-errors';
}

function faultOfCrashedCallers({ crashes }: CauseOf<'dropped'>): Fault {
  const latest = crashes.map(({ crash }) => crash).reduce((a, b) => (b.lastAgoMs <= a.lastAgoMs ? b : a));
  return latest.class === 'auth' || latest.class === 'overload' ? latest.class : 'connections-dropped';
}

/** A newer agent may send a class that this coordinator does not know. */
function faultOfFailure(failure: Failures): Fault {
  const failureClass: string = classOf(failure);
  return isFault(failureClass) ? failureClass : 'other';
}

function faultOfWork({ routes: [worstRoute = []], blame }: CauseOf<'work'>): Fault | undefined {
  const route = worstRoute[0]?.route ?? ANY_ROUTE;
  if (isJob(route)) return 'job';
  const failure = route === ANY_ROUTE ? undefined : worstOf(worstRoute);
  if (failure === undefined || ['call', 'outlier', 'unknown'].includes(blame)) return undefined;
  // An agent up to 1.1 sends no class. Of the classes that are guessed from its text, only a bug is certain enough.
  return failure.class !== undefined || isBug(failure) ? faultOfFailure(failure) : undefined;
}

/** A small share of failures is seen in turn as a rise and as failing work, so both must name the same fault. */
function faultOfRise({ key, symptoms, target }: CauseOf<'rise'>): Fault | undefined {
  const failure = symptoms.find((symptom) => symptom.key === key)?.failures;
  const isOwnError = target === undefined && failure?.class !== undefined && !failure.via;
  return isOwnError ? faultOfFailure(failure) : undefined;
}

function faultOfVersion({ version: { rollout, members } }: CauseOf<'version'>, facts: Facts): Fault | undefined {
  const reports = members.flatMap((member) => freshReportOf(member, facts) ?? []);
  const isBlamed = ({ route }: RouteReport): boolean =>
    rollout.blame.route === ALL_ROUTES || route === rollout.blame.route;
  // A small share leaves some windows without a failure, and the fault is the same in those.
  const failure =
    worstOf(reports.flatMap(({ routes }) => routes.filter(isBlamed))) ??
    worstOf(reports.flatMap(({ earlierRoutes }) => earlierRoutes.filter(isBlamed)));
  return failure?.class === undefined ? undefined : faultOfFailure(failure);
}

function faultOfRejection({ symptoms }: CauseOf<'rejected'>): Fault {
  const status = (symptoms.find(({ route }) => route === ANY_ROUTE) ?? symptoms[0])?.status ?? 400;
  if (status < 400) return 'redirected';
  if (status === 401 || status === 403) return 'denied';
  if (status === 404 || status === 405 || status === 410) return 'not-found';
  return status === 429 ? 'throttled' : 'invalid';
}

/** Returns the reason that Kubernetes gives for the end of one of these members, if it gives any. */
function findPodFault(members: readonly Watched[], { reports }: Facts): Fault | undefined {
  const pods = members.flatMap((member) => reports?.podOf(member) ?? []);
  if (pods.some(({ isOomKilled }) => isOomKilled)) return 'oom-killed';
  return pods.some(({ eviction }) => eviction !== undefined) ? 'pod-evicted' : undefined;
}

function faultOfLoss({ symptoms }: CauseOf<'lost'>, facts: Facts): Fault {
  const down = membersOf(symptoms).filter(({ status }) => status === 'DOWN');
  return down.length === 0 ? 'suspected' : (findPodFault(down, facts) ?? 'down');
}

function faultOfCrashes({ service, symptoms }: CauseOf<'crash'>, facts: Facts): Fault {
  const latest = symptoms.map(({ crash }) => crash).reduce((a, b) => (b.lastAgoMs <= a.lastAgoMs ? b : a));
  if (latest.isAtStart) return 'start';
  const crashed = service.all.filter(({ nodeId }) => nodeId === latest.nodeId);
  return findPodFault(crashed, facts) ?? 'crash-loop';
}

function faultOfMarks({ symptoms }: CauseOf<'marked'>): Fault | undefined {
  const [mark, ...otherMarks] = new Set(membersOf(symptoms).map(({ failing }) => failing?.cause));
  return otherMarks.length === 0 && (mark === 'slow' || mark === 'check') ? mark : undefined;
}

function faultOfGroup({ symptoms: [symptom] }: CauseOf<'group'>): Fault {
  if (symptom?.condition === 'overtaken') return 'records-lost';
  if (symptom?.condition === 'unowned') return 'group-unowned';
  return symptom !== undefined && isHandlerTooSlow(symptom.group) ? 'evicted' : 'consumer-stuck';
}

type Rule<C> = (cause: C, facts: Facts) => Fault | undefined;

const notKnown = (): undefined => undefined;

/** Has one rule for each kind of cause. The compiler refuses a kind without one. */
const RULES: { readonly [K in Cause['kind']]: Rule<CauseOf<K>> } = {
  dependency: ({ target }) => faultOfServer(target),
  dropped: faultOfCrashedCallers,
  brokers: ({ servers: [server] }) =>
    server.kind === 'dropped' ? faultOfCrashedCallers(server) : faultOfServer(server.target),
  'virtual-hosts': ({ servers: [server] }) => faultOfServer(server.target),
  dns: () => 'unreachable',
  egress: () => 'unreachable',
  address: () => 'address',
  unanswered: () => 'no-member',
  restart: notKnown,
  messages: notKnown,
  callers: notKnown,
  connection: notKnown,
  cycle: notKnown,
  zone: ({ back, lost }) => (back.length > lost.length ? 'recovering' : 'place-lost'),
  place: ({ members }) => (members.every(isBack) ? 'recovering' : 'place-lost'),
  check: () => 'check',
  work: faultOfWork,
  rise: faultOfRise,
  rejected: faultOfRejection,
  absent: () => 'no-traffic',
  external: notKnown,
  version: faultOfVersion,
  handler: () => 'timeout',
  client: ({ symptoms }) => clientFaultOf({ failures: worstOf(commonest(symptoms, ({ to }) => to)) }),
  slow: ({ breakdown }) => `slow-${breakdown.fault}`,
  crash: faultOfCrashes,
  damped: ({ symptoms }, facts) => findPodFault(membersOf(symptoms), facts) ?? 'crash-loop',
  stalls: () => 'stalls',
  lost: faultOfLoss,
  marked: faultOfMarks,
  back: ({ symptoms }, facts) => findPodFault(membersOf(symptoms).filter(wasRestarted), facts) ?? 'recovering',
  'not-ready': () => 'not-ready',
  weak: notKnown,
  limit: ({ symptoms: [symptom] }) => (symptom?.limit.resource === 'heap' ? 'heap-full' : 'descriptors-used-up'),
  shortage: () => 'too-few',
  unconsumed: () => 'unconsumed',
  group: faultOfGroup,
  job: () => 'runs-fail',
  bus: notKnown,
  kafka: notKnown,
  backlog: notKnown,
  recovery: () => 'recovering',
};
