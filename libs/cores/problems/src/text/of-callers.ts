/** Words the causes in which a service's own process or settings make its calls and its work wait. */
import { formatMean, formatMs, formatNames } from '@muster/explain';
import { chooseCallNouns, formatTargetSummary } from '@muster/report-texts';
import type { CallerCause } from '../links/cause.js';
import { groupByRoute } from '../links/own-work.js';
import { filterByKind } from '../symptoms/symptom.js';
import { formatRoutes } from './of-work.js';
import { formatCommonestOperation } from './operations.js';
import { formatRoughMs, joinSentences, listNodeIds } from './phrases.js';
import { wordFullPool } from './strain.js';
import type { Wording, WordingContext, Words } from './words.js';

/** Describes the routes of the blamed service that fail in this incident. */
function formatFailingRoutes(key: string, context: WordingContext): string {
  const work = filterByKind('failed', context.incident.symptoms).filter(
    (symptom) => symptom.key === key && symptom.isMaterial,
  );
  return formatRoutes(groupByRoute(work), context);
}

export const wordThreadPool: Wording<'thread-pool'> = ({ key, service, members, symptoms }, context) => {
  const { label = '', evidence, advice = '' } = wordFullPool(members, context.facts) ?? {};
  const who = members.length < service.expected.length ? formatNames(listNodeIds(members)) : service.name;
  const targets = filterByKind('calls', symptoms).map(({ target }) => target.name);
  return {
    title: `${who} is blocked: ${label}`,
    reason: joinSentences(
      evidence,
      targets.length > 0 && `Its calls to ${formatNames(targets)} wait for that pool too.`,
      formatFailingRoutes(key, context),
    ),
    advice,
  };
};

export const wordCaller: Wording<'caller'> = (cause, context) => {
  const { key, calls } = cause;
  const words = wordCallersFault(cause, context);
  const reason = joinSentences(
    words.reason,
    formatTargetSummary({ ...calls.target, failing: [...calls.calls] }),
    formatFailingRoutes(key, context),
  );
  return { ...words, reason };
};

function wordCallersFault(cause: CallerCause, { facts }: WordingContext): Words {
  const { service, calls, mistake, rollout, isUnknown } = cause;
  const { name } = service;
  const { target } = calls;
  const [, nouns] = chooseCallNouns(target);
  switch (mistake.fault) {
    case 'time-limit': {
      const limit = mistake.limitMs === undefined ? 'sooner' : `after ${formatRoughMs(mistake.limitMs)}`;
      return {
        title: `${name} uses too short a timeout for ${target.name}`,
        reason: `It gives up ${limit}, and these ${nouns} usually take ${formatMs(mistake.usualMs)}.`,
        advice: `Raise the timeout that ${name} sets for its ${nouns} to ${target.name}.`,
      };
    }
    case 'call-surge':
      return {
        title: `${name} is flooding ${target.name} with ${nouns}`,
        reason: joinSentences(
          `It makes ${formatMean(mistake.perWork.now)} ${nouns} for each request or message, usually ${formatMean(mistake.perWork.usual)}. The server answers more of them than usual.`,
          formatCommonestOperation(name, target, facts),
        ),
        advice: `Check ${name} for ${nouns} in a loop, for retries, for a new batch job, and for cache misses.`,
      };
    case 'tls-setting':
      return {
        title: `${name}: since its restart, the TLS handshake with ${target.name} fails`,
        reason: `These ${nouns} worked until that restart, and have failed since.`,
        advice: `Check the TLS settings of ${name} for ${target.place}: whether that port expects TLS at once or by STARTTLS, and the versions and client certificates that it accepts.`,
      };
    case 'new-release':
      return {
        title: `${name}: ${nouns} to ${target.name} are timing out`,
        reason: `These ${nouns} worked on ${rollout?.previous}.${isUnknown ? '' : ` ${target.name} answers other ${nouns}.`}`,
        advice: `${isUnknown ? `Check whether ${target.name} responds from where ${name} runs. If it does, compare` : 'Compare'} the ${nouns} of both releases, and their timeouts.`,
      };
  }
}
