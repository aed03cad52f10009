/** Words a slowdown, according to the source that the verdict has found for it. */
import { asSentence, formatCount, formatMs, formatNames } from '@muster/explain';
import { findDatabaseAdvice, chooseCallNouns, formatCallsBetween } from '@muster/report-texts';
import { sumBy } from '@muster/reports';
import { type Facts, extractKeyName, listServiceNames } from '../input/facts.js';
import { divideOrZero, type Wait } from '../links/added-time.js';
import type { Breakdown } from '../links/breakdown.js';
import type { SlowCause } from '../links/cause.js';
import { groupByRoute } from '../links/own-work.js';
import { computeDelayLimitMs } from '../links/slow-verdict.js';
import type { Context } from '../topology/topology.js';
import {
  areOnlySomeMembersSlow,
  findSlowSource,
  listFailingWork,
  listSlowCallers,
  listSlowParties,
} from '../verdict/of-slowdowns.js';
import { nameRollout, nameTrait } from '../verdict/suspects.js';
import type { SuspectRelease } from '../topology/rollouts.js';
import { wordBacklog } from './of-consumers.js';
import { formatRoutes } from './of-work.js';
import {
  type Detail,
  formatBusiestCode,
  formatCommonestOperation,
  formatConnectionHolder,
  wordOverload,
  wordSlowOperation,
} from './operations.js';
import { chooseVerb, joinSentences } from './phrases.js';
import { adviseOnRelease, formatRolloutAge } from './rollouts.js';
import { UNSEEN_WAIT } from './runtimes.js';
import { formatAllSlowWork, formatWait } from './slow-figures.js';
import { wordSlowCalls, wordSlowProcess } from './slow-reasons.js';
import type { Reason, Wording, WordingContext, Words } from './words.js';

export const wordSlowdown: Wording<'slow'> = (cause, context) => {
  const words = wordSource(cause, context);
  const failingRoutes = formatRoutes(groupByRoute(listFailingWork(cause, context.incident)), context);
  return { ...words, reason: joinSentences(words.reason, failingRoutes) };
};

function wordSource(cause: SlowCause, context: WordingContext): Words {
  const { breakdown } = cause;
  const source = findSlowSource(cause);
  switch (source.kind) {
    case 'host':
      return wordStarvedHost(cause, context.facts);
    case 'lag':
      return wordBacklog(wordLag(breakdown, context.facts), breakdown, context);
    case 'version':
      return wordSlowVersion(breakdown, source.rollout, context.facts);
    case 'target':
      return mentionOperations(wordSlowTarget(cause, source.wait), breakdown, source.wait, context);
    case 'connection':
      return mentionOperations(wordSlowConnection(cause, source.wait), breakdown, source.wait, context);
    case 'service':
      return wordSlowService(breakdown, context.facts);
  }
}

function wordStarvedHost({ key, breakdown, members }: SlowCause, facts: Facts): Words {
  const services = listServiceNames(members);
  return {
    title: `${formatNames(services)} ${chooseVerb(services.length, 'is', 'are')} slow: starved of CPU on ${nameTrait('host', extractKeyName(key))}`,
    reason: `${breakdown.service.name}: ${formatAllSlowWork(breakdown)} ${wordSlowProcess(breakdown, facts).evidence}`,
    advice: 'Check what else is running on that host, and the CPU limits.',
  };
}

function wordLag(breakdown: Breakdown, facts: Facts): Words {
  const { name } = breakdown.service;
  const isTraffic = breakdown.fault === 'traffic';
  return {
    title: `${name} is falling behind${isTraffic ? ': more records than usual' : ''}`,
    reason: joinSentences(
      breakdown.load.now.n > 0 && formatAllSlowWork(breakdown),
      isTraffic ? wordSlowProcess(breakdown, facts).evidence : 'The cause is unknown.',
    ),
    advice: `Check what is being sent to ${name}. To process more, add consumers and partitions.`,
  };
}

/**
 * Says why the service is slow. The evidence includes the figures of the slow work, and the
 * route or operation behind it.
 */
function wordOwnReason(breakdown: Breakdown, facts: Facts): Reason {
  const { fault, wait } = breakdown;
  const reason =
    wait !== undefined && fault !== 'traffic' ? wordSlowCalls(breakdown, wait) : wordSlowProcess(breakdown, facts);
  const evidence = joinSentences(formatAllSlowWork(breakdown), reason.evidence, formatBackground(breakdown, facts));
  return { ...reason, evidence };
}

function formatBackground(breakdown: Breakdown, facts: Facts): string {
  const { fault, wait, service, members, isBlocked } = breakdown;
  if (wait === undefined) {
    const isOwnCodeAtFault = fault !== 'starved' && fault !== 'threads' && (fault !== 'unknown' || isBlocked);
    return isOwnCodeAtFault ? formatBusiestCode(members, facts) : '';
  }
  if (fault === 'pool') return formatConnectionHolder(service.name, wait.target);
  if (fault === 'calls' || fault === 'traffic') return formatCommonestOperation(service.name, wait.target, facts);
  return wordOperationOfWait(breakdown, wait, facts).reason;
}

function wordOperationOfWait({ slow }: Breakdown, wait: Wait, facts: Facts): Detail {
  const routes = slow.map(({ name }) => name);
  return wordSlowOperation(wait.target, computeDelayLimitMs(wait), routes, facts);
}

function wordSlowVersion(breakdown: Breakdown, rollout: SuspectRelease, facts: Facts): Words {
  const { name } = breakdown.service;
  return {
    title: `${name} is slower on ${nameRollout(rollout)} than on ${rollout.previous}`,
    reason: `${wordOwnReason(breakdown, facts).evidence} ${formatRolloutAge(rollout)}`,
    advice: adviseOnRelease({ ...rollout, service: name }),
  };
}

function wordSlowService(breakdown: Breakdown, facts: Facts): Words {
  const { label, evidence, advice } = wordOwnReason(breakdown, facts);
  const parties = listSlowParties(breakdown);
  const wouldReplacingHelp = areOnlySomeMembersSlow(breakdown) && breakdown.fault !== 'traffic';
  return {
    title: `${formatNames(parties)} ${chooseVerb(parties.length, 'is', 'are')} slow${label && `: ${label}`}`,
    reason: evidence,
    advice: joinSentences(wouldReplacingHelp && `Replace ${formatNames(parties)}, or find what differs there.`, advice),
  };
}

/**
 * Adds what is known about operations to the text about a slow target. If a single operation is slow, the text about
 * that operation replaces the text about the whole target. A caller that overloads the target is named too.
 */
function mentionOperations(words: Words, breakdown: Breakdown, wait: Wait, context: Context): Words {
  const { facts } = context;
  const operation = wordOperationOfWait(breakdown, wait, facts);
  const overload = wordOverload(wait.target, (facts.reports?.nowMs ?? 0) - breakdown.sinceMs, context);
  return {
    title: operation.title ?? words.title,
    reason: joinSentences(operation.title === undefined && words.reason, operation.reason, overload.reason),
    advice: joinSentences(overload.advice, operation.advice ?? words.advice),
  };
}

function wordSlowConnection(cause: SlowCause, wait: Wait): Words {
  const { breakdown } = cause;
  const { name, service } = wait.target;
  const [, calls] = chooseCallNouns(wait.target);
  const contrast = service === null ? formatQuickCallers(cause) : `That time is not spent in ${name}.`;
  return {
    title: `${formatCallsBetween(listSlowCallers(cause), wait.target)} are slow`,
    reason: `The ${formatWait(breakdown, wait)}. ${contrast} ${formatAllSlowWork(breakdown)}`,
    advice: `Check the network and any proxy or broker between them${service === null ? `, and the ${calls} themselves` : ''}.`,
  };
}

/** Names the callers that the same server answers quickly. Members of the slow service are named by their node id. */
function formatQuickCallers({ breakdown, others }: SlowCause): string {
  const quick = others?.quick ?? [];
  const totalMs = sumBy(quick, ({ n, ms }) => n * ms);
  const count = sumBy(quick, ({ n }) => n);
  const names = quick.map(({ from }) => (from.service === breakdown.service.name ? from.nodeId : from.service));
  return `For comparison, those from ${formatNames([...new Set(names)])} take ${formatMs(divideOrZero(totalMs, count))}.`;
}

function wordSlowTarget(cause: SlowCause, wait: Wait): Words {
  const { target } = wait;
  const callers = listSlowCallers(cause);
  const isSlowForAll = callers.length > 2 && (cause.others?.quick.length ?? 0) === 0;
  const whom = isSlowForAll ? `all ${formatCount(callers.length, 'service')} that use it` : formatNames(callers);
  return {
    title: `${target.name} is slow`,
    reason: joinSentences(
      asSentence(formatWait(cause.breakdown, wait, ' to it')),
      callers.length > 1 && `It is slow for ${whom}.`,
      cause.isUnknown === true && UNSEEN_WAIT,
    ),
    advice: joinSentences(
      `Check the load of ${extractKeyName(target.key)}, and the network to it.`,
      findDatabaseAdvice(target)?.ifWaiting,
    ),
  };
}
