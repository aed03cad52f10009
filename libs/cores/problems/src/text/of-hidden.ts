/** Words the trouble that fails no work: caught errors, lost writes, and topics that have dried up. */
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
import { FAILURES_MIN, findTopicOfInput, isRequest, isUncountedWork, sumBy, WINDOW_MS } from '@muster/reports';
import { type Facts, findEarliest, getFreshReport } from '../input/facts.js';
import { losesWrites, type DrySymptom, type LossSymptom } from '../symptoms/loss.js';
import { filterByKind, listMembersWithSymptoms } from '../symptoms/symptom.js';
import { findSuspectRelease } from '../topology/rollouts.js';
import type { Service } from '../topology/topology.js';
import { type ErrorGroup, groupByError } from '../verdict/of-hidden.js';
import { nameRollout } from '../verdict/suspects.js';
import { formatChangesAtOnset } from './at-onset.js';
import { listDeployments } from './changes.js';
import { adviseOnPlace, chooseVerb, chooseWorkNoun, joinSentences } from './phrases.js';
import type { Wording, WordingContext } from './words.js';

/** Formats an error, such as `TokenExpiredError: jwt expired, at verify (auth.ts:12)`. */
export function formatCountedError({ name, code, message, at }: CountedError): string {
  const text = [name === 'Error' && message !== undefined ? '' : name, message].filter(Boolean).join(': ');
  const codeText = code === undefined || text.includes(code) ? '' : ` (${code})`;
  return plain(`${text || 'a line at the level error'}${codeText}${at === undefined ? '' : `, at ${at}`}`);
}

/** Returns the symptoms of routes. The symptoms of the operation stand in for them if no route is mostly hit. */
function selectShown(group: ErrorGroup): ErrorGroup {
  const [first, ...others] = group.filter(({ caught }) => caught.to === undefined);
  return first === undefined ? group : [first, ...others];
}

export function formatCaughtTitle(group: ErrorGroup): string {
  const [leading] = selectShown(group);
  const { name } = leading.service;
  const { of, counted: error } = leading.caught;
  if (losesWrites(leading))
    return plain(`${name} is losing database writes: ${error.operation ?? formatWork(of)} is failing`);
  if (isUncountedWork(of)) return `${name} is logging a new error outside the work that Muster counts`;
  if (error.source === 'file') return plain(`${name} cannot write files in ${formatWork(of)}`);
  return plain(`${name} ${error.source === 'log' ? 'is logging' : 'is catching'} a new error in ${formatWork(of)}`);
}

function formatOccurrences(group: ErrorGroup, { nowUnixMs }: Facts): string {
  const shown = selectShown(group);
  const { of, to, counted: error, usualShare } = shown[0].caught;
  const ofRoute = shown.filter(({ caught }) => caught.of === of);
  const hitCount = formatNumber(sumBy(ofRoute, ({ caught }) => caught.tally.failed));
  const count = sumBy(ofRoute, ({ caught }) => caught.tally.count);
  const time = formatSeconds(nowUnixMs - findEarliest(ofRoute.map(({ sinceUnixMs }) => sinceUnixMs)));
  const what = isUncountedWork(of)
    ? `${shown[0].service.name} logged this error every few seconds`
    : to === undefined
      ? `${formatWork(of)} hit ${error.operation ? `an error in ${error.operation}` : 'this error'} for ${hitCount} of ${formatCount(count, chooseWorkNoun(of))}`
      : `${of} failed in ${hitCount} of ${formatCount(count, 'call')}`;
  const withMessage = group.find(({ caught }) => caught.counted.message !== undefined)?.caught.counted ?? error;
  const otherRoutes = [...new Set(shown.map(({ caught }) => caught.of))].slice(1).map(plain);
  return joinSentences(
    asSentence(`in the last ${time}, ${plain(what)}: ${formatCountedError(withMessage)}`),
    `Before, that ${usualShare < 0.01 ? 'hardly ever happened' : `happened ${isUncountedWork(of) ? 'less often' : `to ${formatShare(usualShare)}`}`}.`,
    otherRoutes.length > 0 && `The same error hits ${formatNames(otherRoutes)}.`,
  );
}

/**
 * Says that the requests succeed only if the members refuse far fewer requests than meet the error. An agent cannot
 * always tell which request an error belongs to, so the refused requests may be the ones that have met it.
 */
function formatAnswers(shown: ErrorGroup, facts: Facts): string {
  const status = shown.find(({ caught }) => caught.counted.refused)?.caught.counted.refused?.status;
  if (status !== undefined) return `Other requests that hit it return ${status}.`;
  const members = listMembersWithSymptoms(shown);
  const refusedCount = sumBy(members, (member) => getFreshReport(member, facts)?.refusedCount);
  const hitsInWindow = sumBy(
    shown,
    ({ caught, sinceUnixMs }) => (caught.tally.failed * WINDOW_MS) / Math.max(WINDOW_MS, facts.nowUnixMs - sinceUnixMs),
  );
  if (refusedCount < Math.max(FAILURES_MIN, hitsInWindow / 2)) return 'The requests still return success.';
  return `At the same time, ${shown[0].service.name} answers requests with 4xx.`;
}

function formatSwallowing(group: ErrorGroup, facts: Facts): string {
  const { of, to } = selectShown(group)[0].caught;
  if (to !== undefined) return 'Muster sees no request, message or job fail because of it.';
  if (isUncountedWork(of)) return 'Muster cannot tie it to a request, message or job, so work may be failing unseen.';
  if (isRequest(of)) return formatAnswers(selectShown(group), facts);
  return `The ${chooseWorkNoun(of)}s still count as done, so only your own code can retry them.`;
}

function adviseOnError([{ service, caught }]: ErrorGroup): string {
  const error = caught.counted;
  if (error.isWrite)
    return 'Check for a migration or a change of data that now makes the write fail. After the fix, redo the writes that were lost.';
  if (error.source === 'file')
    return `Check the free space and the permissions of the volume on which ${service.name} writes.`;
  return adviseOnPlace(service.name, error.at);
}

export const wordCaught: Wording<'caught'> = ({ key, service, symptoms }, { facts, incident }) => {
  const [leading, ...others] = groupByError(symptoms) as [ErrorGroup, ...ErrorGroup[]];
  const dryTopics = filterByKind('dry', incident.symptoms).flatMap((dry) => (dry.key === key ? plain(dry.route) : []));
  return {
    title: formatCaughtTitle(leading),
    reason: joinSentences(
      formatOccurrences(leading, facts),
      formatSwallowing(leading, facts),
      dryTopics.length > 0 && `${service.name} no longer sends to ${formatNames(dryTopics)}.`,
      others[0] && asSentence(`also, ${formatCaughtTitle(others[0])}`),
    ),
    advice: adviseOnError(leading),
  };
};

export const formatDryTitle = ({ service, route }: DrySymptom): string =>
  plain(`${service.name} has stopped sending to the topic ${route}`);

function formatInput({ loss: { input, taken } }: DrySymptom): string {
  const topic = findTopicOfInput(input);
  if (topic !== undefined) return `read ${formatCount(taken, 'record')} from ${topic}`;
  if (input === '') return `handled ${formatCount(taken, 'request or message', 'requests and messages')}`;
  return `handled ${formatCount(taken, chooseWorkNoun(input))} in ${formatWork(input)}`;
}

function listServices(topic: string | undefined, role: 'reads' | 'sendsTo', context: WordingContext): Service[] {
  const { topology, facts } = context;
  if (topic === undefined) return [];
  return topology.services.filter(({ name }) => facts.reports?.baselines.get(name)?.flows[role](topic));
}

/** A release of the service that produces the input may have changed the records, so the text mentions it too. */
export function describeSenders(
  topic: string | undefined,
  { service: reader, sinceUnixMs }: LossSymptom,
  context: WordingContext,
): { readonly releases: string[]; readonly timeline: ReturnType<typeof listDeployments> } {
  const { facts } = context;
  const producers = listServices(topic, 'sendsTo', context).filter((producer) => producer !== reader);
  const releases = producers.flatMap((producer) => {
    const release = findSuspectRelease(producer, { sinceUnixMs }, facts);
    if (release === undefined) return [];
    return `${producer.name}, which sends that input, began to roll out ${nameRollout(release)} ${formatSeconds(release.agoMs)} ago.`;
  });
  const timeline = producers.flatMap((producer) => listDeployments(producer, facts));
  return { releases: releases.slice(0, 2), timeline: timeline.slice(0, 2) };
}

export const wordDry: Wording<'dry'> = ({ service, symptoms }, context) => {
  const { facts } = context;
  const [leading, ...others] = symptoms as [DrySymptom, ...DrySymptom[]];
  const { topic, input, good: sent, lost } = leading.loss;
  const inputTopic = findTopicOfInput(input);
  const readers = listServices(topic, 'reads', context).map(({ name }) => name);
  const { releases, timeline } = describeSenders(inputTopic, leading, context);
  const time = formatSeconds(facts.nowUnixMs - leading.sinceUnixMs);
  const sentRecords = sent === 0 ? 'no record' : `only ${formatCount(sent, 'record')}`;
  const example = inputTopic === undefined ? 'request' : `record of ${inputTopic}`;
  const words = {
    title: formatDryTitle(leading),
    reason: plain(
      `In the last ${time}, ${service.name} ${formatInput(leading)} without failing, and sent ${sentRecords} to ${topic}. It usually sends about ${formatNumber(sent + lost)} for that much.`,
    ),
    advice: plain(
      `Find out why ${service.name} skips its input: compare a recent ${example} with the fields and conditions that its code expects.`,
    ),
  };
  const ofChain = joinSentences(
    others.length > 0 && `It has also stopped sending to ${formatNames(others.map(({ route }) => route))}.`,
    readers.length > 0 && `${formatNames(readers)} ${chooseVerb(readers.length, 'reads', 'read')} ${topic}.`,
    ...releases,
    formatChangesAtOnset(service, leading.sinceUnixMs, context),
  );
  return { ...words, reason: joinSentences(words.reason, plain(ofChain)), timeline };
};
