/** Words the records that a handler passes on to another topic after an error. */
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
import { formatFailure } from '@muster/report-texts';
import type { Facts } from '../input/facts.js';
import { describeFailingHandler, lookFor } from '../input/observation.js';
import type { DeadLettersSymptom } from '../symptoms/loss.js';
import { filterByKind } from '../symptoms/symptom.js';
import { formatChangesAtOnset } from './at-onset.js';
import { describeSenders, formatCountedError } from './of-hidden.js';
import { formatUsualShare, joinSentences, wordSighting } from './phrases.js';
import type { Wording } from './words.js';

export const formatDeadLettersTitle = ({ service, loss }: DeadLettersSymptom): string =>
  plain(`${service.name} is failing on records of ${loss.from}, and passing them to ${loss.to}`);

function formatReaders({ loss: { to }, readers, isRetried }: DeadLettersSymptom, facts: Facts): string {
  if (readers.length === 0) return `Muster sees no member read ${to}.`;
  const names = formatNames(readers.map(({ name }) => name));
  const members = readers.flatMap(({ expected }) => expected);
  if (!isRetried) return `In ${names}, the handler of ${to} meets errors too.`;
  return wordSighting(lookFor(describeFailingHandler(to), members, facts), {
    seen: `In ${names}, the handler of ${to} fails on some of them.`,
    absent: `In ${names}, the handler of ${to} is not failing.`,
    unknown: `Muster cannot see whether the handler of ${to} in ${names} is failing.`,
  });
}

export const wordDeadLetters: Wording<'dead-letters'> = ({ key, service, symptoms }, context) => {
  const { facts, incident } = context;
  const [leading, ...others] = symptoms as [DeadLettersSymptom, ...DeadLettersSymptom[]];
  const { handler, from, to, counted: error, latest, usualShare } = leading.loss;
  const [count, passedOn] = [Math.round(latest.count), Math.round(latest.failed)];
  const thrown = filterByKind('failed', incident.symptoms).find((work) => work.key === key && work.route === handler);
  const errorText = error ? formatCountedError(error) : thrown && formatFailure(thrown.failures);
  const place = error?.at ?? thrown?.failures.at;
  const counts = `${formatNumber(passedOn)} of ${formatCount(count, 'record')}`;
  const usual = formatUsualShare(usualShare);
  const senders = describeSenders(from, leading, context);
  const atOnset = formatChangesAtOnset(service, leading.sinceUnixMs, context);
  return {
    title: formatDeadLettersTitle(leading),
    reason: plain(
      joinSentences(
        `In the last ${formatSeconds(latest.ms)}, ${formatWork(handler)} met an error in ${counts}, and sent them to ${to}: ${formatShare(passedOn / count)}, ${usual}.`,
        errorText !== undefined && asSentence(`most frequent error: ${errorText}`),
        formatReaders(leading, facts),
        others.length > 0 && `The same happens to records of ${formatNames(others.map(({ loss }) => loss.from))}.`,
        ...senders.releases,
        atOnset,
      ),
    ),
    advice: plain(
      `Compare a recent record in ${to} with what ${service.name} expects${place ? ` at ${place}` : ''}, and fix the handler or the sender.${leading.isRetried ? '' : ` Then replay the records in ${to}.`}`,
    ),
    timeline: senders.timeline,
  };
};
