/** Words good work that is lost without a failure: work that is rejected instead, and work that no longer arrives. */
import type { CountedError } from '@muster/contracts';
import {
  asSentence,
  formatCount,
  formatNames,
  formatNumber,
  formatSeconds,
  formatShare,
  formatWork,
  plain,
} from '@muster/explain';
import { formatTargetSummary } from '@muster/report-texts';
import { NEARLY_ALL } from '@muster/reports';
import { isAnyBlindTo } from '../input/observation.js';
import { areMasked, findRefusals } from '../links/refusals.js';
import {
  type AbsentSymptom,
  ANY_ROUTE,
  type LossSymptom,
  type RejectedSymptom,
  type UnusedSymptom,
} from '../symptoms/loss.js';
import { filterByKind } from '../symptoms/symptom.js';
import type { Context, Service } from '../topology/topology.js';
import { classifyRejection, findLeadingRejection, type RejectionFault } from '../verdict/of-work.js';
import { formatChangesAtOnset } from './at-onset.js';
import { formatCountedError } from './of-hidden.js';
import { chooseWorkNoun, joinSentences } from './phrases.js';
import { addRelease } from './rollouts.js';
import { adviseOnHang, formatUnseenHang } from './runtimes.js';
import type { Wording } from './words.js';

const ADVICE_BY_REJECTION: Readonly<Record<RejectionFault, (name: string) => string>> = {
  redirected: (name) =>
    `Check where ${name} redirects to, its sessions, and the headers that its proxy sends, such as X-Forwarded-Proto.`,
  denied: (name) =>
    `Check for a key, a token or a permission that has changed or expired, in ${name} or at its callers.`,
  'not-found': (name) => `Check for a route or data that ${name} has lost, and check the paths that its proxy sends.`,
  throttled: (name) =>
    `Check the rate limit of ${name}, and whether it counts all callers as one, as it may behind a proxy.`,
  invalid: (name) => `Check what ${name} validates, and what has changed in the requests of its callers.`,
};

const adviseOnErrorReplies = (name: string, doCallersFail: boolean): string =>
  `Check why ${name} answers with errors.${doCallersFail ? '' : ' Its callers may hide them behind a status of 200.'}`;

/** Quotes the error behind refusals. In place of a reply that hides an error, it quotes what the receiver has thrown. */
function formatRefusalError(error: CountedError, service: Service, { facts, topology }: Context): string {
  const target = error.via === undefined ? undefined : topology.findTargetByUrl(error.via, service);
  const quoted = asSentence(`error: ${formatCountedError(error)}`);
  if (!target?.service) return quoted;
  const calls = target.calls.filter(({ to }) => to === error.via);
  const { leading } = findRefusals(calls, topology.getService(target.service), facts) ?? {};
  if (leading === undefined) return `A call to ${target.name} had failed before. ${quoted}`;
  return asSentence(
    `in ${target.name}, ${formatWork(leading.route)} had refused them: ${formatCountedError(leading.counted)}`,
  );
}

const isNearlyAll = ({ loss }: RejectedSymptom): boolean => loss.share >= NEARLY_ALL;

/** The error reply of a handler or a GraphQL field has no status of its own. */
export const formatAnswer = ({ status, isOfMessages, isOfFields }: RejectedSymptom): string =>
  isOfMessages || isOfFields ? 'errors' : String(status);

/** Gives the share that is lost as the subject of a sentence, such as `33% of requests`. */
export const formatRejectedPart = (symptom: RejectedSymptom): string =>
  `${formatShare(symptom.loss.share)} of the ${symptom.isOfMessages ? 'messages' : 'requests'}`;

/** The title has no figure, so that it stays the same while the loss lasts. */
export function formatRejectionTitle(symptom: RejectedSymptom): string {
  const { service, route, loss, isOfMessages } = symptom;
  const work = isOfMessages ? 'messages' : 'requests';
  const returns = `returns ${formatAnswer(symptom)}`;
  if (route !== ANY_ROUTE)
    return `${service.name}: ${formatWork(route)} ${returns}${isNearlyAll(symptom) ? '' : ` for some ${work}`}`;
  const part = loss.good === 0 ? 'all' : loss.share > 1 / 2 ? 'most' : 'some';
  return `${service.name} ${returns} for ${part} ${work}`;
}

export const wordRejection: Wording<'rejected'> = (cause, context) => {
  const { facts, incident } = context;
  const { service, symptoms } = cause;
  const leading = findLeadingRejection(cause);
  const fault = classifyRejection(leading.status);
  const { sinceMs, good, expected, lost, isStray, isReplaced } = leading.loss;
  const noun = leading.isOfMessages ? 'message' : 'request';
  const successes = good === 0 ? `no ${noun}` : `only ${formatCount(good, noun)}`;
  const ofGoodWork = `${successes} succeeded, where about ${formatNumber(expected)} usually do. Instead, ${formatNumber(lost)} were ${fault === 'redirected' ? 'redirected' : 'rejected'}${isStray ? ' before they reached a route' : ''}`;
  const ofClients = `${formatCount(lost, noun)} more than usual were rejected, while ${formatNumber(good)} succeeded`;
  const masked = filterByKind('calls', incident.symptoms).filter(
    ({ target, calls }) => target.key === cause.key && areMasked(calls),
  );
  const failing = masked.flatMap(({ calls }) => calls);
  const advice = leading.isOfMessages
    ? adviseOnErrorReplies(service.name, masked.length > 0)
    : leading.isOfFields
      ? `Check why ${service.name} answers with errors, and whether its schema or the queries of its callers have changed.`
      : ADVICE_BY_REJECTION[fault](service.name);
  const otherRoutes = symptoms.filter((symptom) => symptom !== leading).map(({ route }) => plain(route));
  const error = leading.counted ?? symptoms.find((symptom) => symptom.counted)?.counted;
  return {
    title: formatRejectionTitle(leading),
    reason: joinSentences(
      `In the last ${formatSeconds(sinceMs)}, ${isReplaced && expected > good ? ofGoodWork : ofClients}.`,
      error && formatRefusalError(error, service, context),
      masked[0] &&
        `NestJS hides that refusal from the sender: ${formatTargetSummary({ ...masked[0].target, failing })}`,
      otherRoutes.length > 0 &&
        `This ${leading.route === ANY_ROUTE ? 'includes' : 'also holds for'} ${formatNames(otherRoutes)}.`,
      formatChangesAtOnset(service, leading.sinceUnixMs, { facts }),
    ),
    advice: joinSentences(error && 'Start from the error in the details.', advice),
  };
};

/** The title mentions no rollout, because it may name several services. */
export const wordAbsence: Wording<'absent'> = (
  { service, symptoms, isUnknown: mayHang = false },
  { facts, release },
) => {
  const { loss, sinceUnixMs } = symptoms[0] as AbsentSymptom;
  const { sinceMs, good: count, lost } = loss;
  const received = count === 0 ? 'no request' : `only ${formatCount(count, 'request')}`;
  const names = formatNames(symptoms.map((symptom) => symptom.service.name));
  const words = {
    title: mayHang ? `Requests to ${names} hang, or have stopped arriving` : `Requests have stopped reaching ${names}`,
    reason: joinSentences(
      `In the last ${formatSeconds(sinceMs)}, ${service.name} ${mayHang ? 'finished' : 'got'} ${received}, where it usually gets at least ${formatNumber(count + lost)}. Its members are running, and health probes are not counted.`,
      mayHang && formatUnseenHang(service.name),
      formatChangesAtOnset(service, sinceUnixMs, { facts }),
    ),
    advice: joinSentences(
      'Send a request from outside.',
      mayHang && adviseOnHang(service, facts),
      'Check the ingress or load balancer, its certificate, and DNS.',
    ),
  };
  return { ...addRelease(words, release), title: words.title };
};

export const formatUnusedTitle = ({ service, route }: LossSymptom): string =>
  `${service.name}: ${formatWork(route)} no longer gets ${chooseWorkNoun(route)}s`;

export const wordUnused: Wording<'unused'> = ({ service, symptoms }, { facts }) => {
  const [leading, ...others] = symptoms as [UnusedSymptom, ...UnusedSymptom[]];
  const { route, loss } = leading;
  const noun = chooseWorkNoun(route);
  const received = loss.good === 0 ? `no ${noun}` : `only ${formatCount(loss.good, noun)}`;
  const mayHang = isAnyBlindTo(service.expected, ['unfinished'], facts);
  return {
    title: mayHang
      ? `${service.name}: ${formatWork(route)} hangs, or no longer gets ${noun}s`
      : formatUnusedTitle(leading),
    reason: joinSentences(
      `In the last ${formatSeconds(loss.sinceMs)}, it ${mayHang ? 'finished' : 'got'} ${received}, where it usually gets about ${formatNumber(loss.good + loss.lost)}.`,
      mayHang && formatUnseenHang(service.name),
      `The rest of ${service.name} is still in use, and Muster sees no other route take its place.`,
      others.length > 0 && `This also holds for ${formatNames(others.map((other) => plain(other.route)))}.`,
      formatChangesAtOnset(service, leading.sinceUnixMs, { facts }),
    ),
    advice: joinSentences(
      'Try it as its callers do.',
      mayHang && adviseOnHang(service, facts),
      'Check the links or addresses that they use, and any proxy in between.',
    ),
  };
};
