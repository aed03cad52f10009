/** Judges the causes that lie in a server, in a called service, or on the way to either. */
import {
  type Calls,
  classifyFailure,
  type Crashes,
  findErrorToShow,
  findServerError,
  type ServerError,
  listCallingServices,
  measureTroubleMs,
  findFailingStep,
  type Target,
  findCommonestFailure,
} from '@muster/reports';
import { extractKeyName, convertToUnixMs, type Watched } from '../input/facts.js';
import type { Fault } from '../input/fault.js';
import type { CauseOf } from '../links/cause.js';
import { type KafkaAnswer, type KafkaAnswerKind, KINDS_OF_TOPIC, listKafkaAnswers } from '../links/kafka-answers.js';
import type { CallsSymptom, CrashSymptom } from '../symptoms/symptom.js';
import { classifyRejection } from './of-work.js';
import {
  blameAbsentMember,
  blameConnection,
  blameEgressProxy,
  blameServer,
  blameService,
  blameServices,
  blameTopics,
  DNS_SUSPECT,
} from './suspects.js';
import type { Judge, Suspect } from './verdict.js';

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

export const listFailingCallers = ({ failing }: Target): Watched[] => [...new Set(failing.map(({ from }) => from))];

export const findLatestCrash = (symptoms: readonly CrashSymptom[]): Crashes =>
  symptoms.map(({ crash }) => crash).reduce((latest, crash) => (crash.lastAgoMs <= latest.lastAgoMs ? crash : latest));

/**
 * Lists the calls that fail in DNS or at a proxy. It leaves out external hosts, whose names may be those of customers.
 */
export const listCallsThroughStep = ({ key, symptoms }: CauseOf<'dns' | 'egress'>): CallsSymptom[] =>
  symptoms.filter(({ target }) => !target.isExternal && target.key !== key);

const listCallers = (symptoms: readonly { readonly calls: readonly Calls[] }[]): Watched[] =>
  symptoms.flatMap(({ calls }) => calls.map(({ from }) => from));

function findServerFault({ failing }: Target): Fault {
  const commonestFailure = findCommonestFailure(failing);
  const commonestClass = commonestFailure && classifyFailure(commonestFailure);
  if (commonestClass === 'auth' || commonestClass === 'overload') return commonestClass;
  const error = findErrorToShow(failing);
  const serverError = findServerError(error);
  if (serverError !== undefined) return SERVER_FAULTS[serverError];
  const errorClass = error === undefined ? 'timeout' : classifyFailure(error);
  const failsBeforeSending = errorClass === 'connect' || findFailingStep(failing) !== '';
  if (failsBeforeSending) return 'unreachable';
  return errorClass === 'timeout' || errorClass === 'pool' ? 'unresponsive' : 'server-errors';
}

export const judgeDependency: Judge<'dependency'> = ({ target, isPartial }, { facts }) => {
  const services = listCallingServices(target.failing);
  return {
    kind: 'failing',
    fault: findServerFault(target),
    suspect: isPartial ? blameConnection(services, target) : blameServer(target),
    culprit: isPartial ? 'way' : 'source',
    service: services.length === 1 ? services[0] : undefined,
    members: listFailingCallers(target),
    openedAtUnixMs: convertToUnixMs(measureTroubleMs(target.failing), facts),
  };
};

export const judgeDropped: Judge<'dropped'> = ({ address, crashes }, { facts }) => {
  const latest = findLatestCrash(crashes);
  return {
    kind: 'failing',
    fault: latest.class === 'auth' || latest.class === 'overload' ? latest.class : 'connections-dropped',
    suspect: blameServer(address),
    members: crashes.map(({ crash: { nodeId } }) => ({ nodeId })),
    openedAtUnixMs: convertToUnixMs(latest.lastAgoMs, facts),
  };
};

const judgeServer: Judge<'dependency' | 'dropped'> = (cause, context) =>
  cause.kind === 'dropped' ? judgeDropped(cause, context) : judgeDependency(cause, context);

export const judgeBrokers: Judge<'brokers'> = (cause, context) => {
  const [first] = cause.servers;
  const [answer] = listKafkaAnswers(cause);
  const ofPart = answer &&
    first.kind === 'dependency' && { fault: findKafkaFault(answer), suspect: blameKafka(answer, first.target) };
  return { ...judgeServer(first, context), ...ofPart, kind: cause.isBus ? 'bus' : 'failing', culprit: 'source' };
};

const FAULTS_BY_KAFKA_ANSWER: Readonly<Record<KafkaAnswerKind, Fault>> = {
  'topic-missing': 'topic-missing',
  'topic-invalid': 'topic-missing',
  'topic-denied': 'topic-denied',
  'cluster-denied': 'topic-denied',
  'group-denied': 'topic-denied',
  'transaction-denied': 'topic-denied',
  'record-too-large': 'record-too-large',
  'record-invalid': 'record-refused',
  'record-corrupt': 'record-refused',
  'record-time': 'record-refused',
  'record-codec': 'record-refused',
  policy: 'topic-refused',
  'producer-fenced': 'producer-refused',
  'producer-sequence': 'producer-refused',
  refused: 'topic-refused',
  'no-leader': 'no-leader',
  'leader-moved': 'no-leader',
  'too-few-replicas': 'too-few-replicas',
  'slow-replicas': 'too-few-replicas',
  storage: 'broker-storage',
  'broker-silent': 'broker-silent',
  overtaken: 'unresponsive',
};

function findKafkaFault({ kind, calls }: KafkaAnswer): Fault {
  const fault = FAULTS_BY_KAFKA_ANSWER[kind];
  return fault === 'topic-denied' && findCommonestFailure(calls)?.class === 'auth' ? 'topic-denied-auth' : fault;
}

/**
 * A topic that a healthy Kafka refuses is blamed in place of that Kafka. A silent broker is blamed in place of the
 * broker after which the cluster happens to be named.
 */
function blameKafka({ kind, topics, brokers: [broker] }: KafkaAnswer, { scheme, place }: Target): Suspect {
  return KINDS_OF_TOPIC.has(kind)
    ? blameTopics(topics, { scheme, place })
    : blameServer({ scheme, place: broker ?? place });
}

export const judgeVirtualHosts: Judge<'virtual-hosts'> = ({ servers }, context) => ({
  ...judgeDependency(servers[0], context),
  culprit: 'source',
  service: undefined,
  members: servers.flatMap(({ target }) => listFailingCallers(target)),
});

export const judgeWrongAddress: Judge<'address'> = ({ service, server, nodeIds }, context) => ({
  kind: 'failing',
  fault: 'address',
  suspect: blameService(service.name),
  service: service.name,
  members: nodeIds.map((nodeId) => ({ nodeId })),
  openedAtUnixMs: judgeServer(server, context).openedAtUnixMs,
});

export const judgeStep: Judge<'dns' | 'egress'> = (cause) => ({
  kind: 'failing',
  fault: 'unreachable',
  suspect: cause.kind === 'dns' ? DNS_SUSPECT : blameEgressProxy(extractKeyName(cause.key)),
  members: listCallers(listCallsThroughStep(cause)),
});

export const judgeRestart: Judge<'restart'> = ({ service: { name } }) => ({
  kind: 'failing',
  fault: undefined,
  suspect: blameAbsentMember(name),
  culprit: 'way',
  service: name,
});

export const judgeCallee: Judge<'messages' | 'callers'> = ({ service: { name }, refusals }) => ({
  kind: 'failing',
  fault: refusals?.leading?.counted.refused && classifyRejection(refusals.leading.counted.refused.status),
  suspect: blameService(name),
  service: name,
});

export const judgeUnreached: Judge<'unreached'> = ({ service: { name }, target }) => ({
  kind: 'failing',
  fault: undefined,
  suspect: blameConnection(listCallingServices(target.failing), target),
  culprit: 'way',
  service: name,
});

export const judgeConnection: Judge<'connection'> = ({ service: { name }, target }) => ({
  kind: 'failing',
  fault: undefined,
  suspect: blameConnection([name], target),
  culprit: 'way',
  service: name,
  members: listFailingCallers(target),
});

export const judgeCycle: Judge<'cycle'> = ({ key, symptoms }) => ({
  kind: 'failing',
  fault: undefined,
  suspect: blameServices(symptoms.map(({ service }) => service.name).sort()),
  service: extractKeyName(key),
  members: listCallers(symptoms),
});
