/** What a slowdown's problem says. */
import {
  asSentence,
  capital,
  formatCount,
  formatMean,
  formatMs,
  formatNames,
  formatSeconds,
  formatShare,
} from '@muster/explain';
import {
  databaseAdviceOf,
  exceededMs,
  formatWork,
  LEVELS,
  nounsOf,
  servicesOf,
  sumOf,
  type Totals,
} from '@muster/reports';
import { nameIn, servicesOf as servicesOfMembers } from '../input/facts.js';
import { type Comparison, growthOf, meanMsOf, per, rateOf, type Wait } from '../links/added-time.js';
import type { Breakdown } from '../links/breakdown.js';
import type { SlowCause } from '../links/cause.js';
import { byRoute } from '../links/own-work.js';
import { delayedFromMs } from '../links/slow-verdict.js';
import { only } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import {
  connection,
  dependency,
  type Description,
  formatRollout,
  formatTrait,
  nounOf,
  type Row,
} from './description.js';
import { routeSentences } from './of-work.js';
import { busiestSentence, commonestSentence, holderSentence, overloadDetailOf, slowDetailOf } from './operations.js';

type Text = Pick<Description, 'title' | 'reason' | 'advice' | 'cause'>;

const formatPart = (part: number, whole: number): string => formatShare(Math.min(1, per(part, whole)));

/** `310 ms, usually 2 ms`. */
function against<T>({ slow }: Breakdown, { now, usual }: Comparison<T>, format: (one: T) => string, unit = ''): string {
  return `${format(now)}${unit}, ${slow[0]?.isAgainstPeers ? 'on its peers' : 'usually'} ${format(usual)}`;
}

/** `GET /orders/:id takes 2.6 s, usually 40 ms`. */
export function formatSlowWork(breakdown: Breakdown): string {
  const [worst] = breakdown.slow;
  const mean = (one: Totals): string => formatMs(meanMsOf(one));
  if (worst === undefined) return `its work takes ${against(breakdown, breakdown.load, mean)}`;
  const { name, level } = worst;
  if (level === LEVELS[0]) return `${formatWork(name)} takes ${against(breakdown, worst, mean)}`;
  const tail = against(breakdown, worst, (one) => formatMs(exceededMs(one, level.share / 2)));
  return `the slowest ${formatShare(level.share)} of ${formatWork(name)} take about ${tail}`;
}

/** `queries take 310 ms, usually 2 ms`. */
export const formatWait = (breakdown: Breakdown, wait: Wait, whither = ''): string =>
  `${nounsOf(wait.target)[1]}${whither} take ${against(breakdown, wait, (one) => formatMs(meanMsOf(one)))}`;

export const formatShareOf = ({ addedMs }: Breakdown, wait: Wait): string =>
  `${formatPart(wait.addedMs, addedMs)} of the added time`;

const whoOf = ({ service, members, peers }: Breakdown): string[] =>
  peers.length > 0 && members.length > 0 ? members.map(({ nodeId }) => nodeId) : [service.name];

function workSentences(breakdown: Breakdown): string {
  const { slow, peers } = breakdown;
  const more = slow.length > 1 ? ` Slow too: ${formatNames(slow.slice(1).map(({ name }) => name))}.` : '';
  const names = formatNames(peers.map(({ nodeId }) => nodeId));
  return `${asSentence(formatSlowWork(breakdown))}${more}${names && ` The same work is not slow on ${names}.`}`;
}

export const slowdown: Row<SlowCause> = (cause, context, incident) => {
  const { key, breakdown, members } = cause;
  const services = servicesOfMembers(members);
  const text = key.startsWith('host/')
    ? ofHost(cause, services)
    : cause.isOnlyLag
      ? ofLag(breakdown)
      : textOf(cause, context);
  const failing = only('work', incident.symptoms).filter((one) => one.key === key && one.isMaterial);
  const isAlone = incident.causes.length === 1;
  return {
    kind: isAlone && failing.length > 0 ? 'failing' : 'degraded',
    ...text,
    reason: `${text.reason} ${isAlone ? routeSentences(byRoute(failing)) : ''}`,
    ...(key.startsWith('service/') ? { service: nameIn(key) } : services.length === 1 && { service: services[0] }),
    members,
  };
};

function ofHost({ key, breakdown }: SlowCause, services: readonly string[]): Text {
  const host = formatTrait('host', nameIn(key));
  return {
    cause: { kind: 'host', name: host },
    title: `${formatNames(services)} ${services.length === 1 ? 'is' : 'are'} slow: starved of CPU on ${host}`,
    reason: `${breakdown.service.name}: ${workSentences(breakdown)} ${ofProcess(breakdown)[1]}`,
    advice: 'Look at what else runs on that host, and at the CPU limits.',
  };
}

function ofLag(breakdown: Breakdown): Text {
  const { name } = breakdown.service;
  const isTraffic = breakdown.fault === 'traffic';
  return {
    cause: { kind: isTraffic ? 'service' : 'unknown', name },
    title: `${name} falls behind${isTraffic ? ': more records than usual' : ''}`,
    reason: `${workSentences(breakdown)} ${isTraffic ? ofProcess(breakdown)[1] : 'The cause is not known.'}`,
    advice: `Look at what is sent to ${name}. To handle more, add consumers and partitions.`,
  };
}

function textOf(cause: SlowCause, context: Context): Text {
  const { breakdown: root, rollout } = cause;
  const { fault, wait } = root;
  const service = root.service.name;
  const isOutside = wait !== undefined && (fault === 'target' || fault === 'connection');
  if (isOutside && rollout === undefined) return withOperations(ofTarget(cause, wait), root, wait, context);
  const [what, evidence, advice] = wait !== undefined && fault !== 'traffic' ? ofCalls(root, wait) : ofProcess(root);
  const reason = `${workSentences(root)} ${evidence} ${detailOf(root, context)}`;
  if (rollout !== undefined)
    return {
      cause: { kind: 'version', name: `${formatRollout(rollout)} of ${service}` },
      title: `${capital(formatRollout(rollout))} of ${service} is slower than ${rollout.previous}`,
      reason: `${reason} Its rollout began ${formatSeconds(rollout.agoMs)} ago.`,
      advice: `Roll ${service} back to ${rollout.previous}.`,
    };
  const who = whoOf(root);
  const isOfSome = who[0] !== service;
  return {
    cause: { kind: fault === 'unknown' && !isOfSome ? 'unknown' : 'service', name: service },
    title: `${formatNames(who)} ${who.length === 1 ? 'is' : 'are'} slow${what && `: ${what}`}`,
    reason,
    advice:
      isOfSome && fault !== 'traffic'
        ? `Replace ${formatNames(who)}, or look at what differs there. ${advice}`
        : advice,
  };
}

function withOperations(text: Text, { slow, sinceMs }: Breakdown, wait: Wait, context: Context): Text {
  const { facts } = context;
  const detail = slowDetailOf(
    wait.target,
    delayedFromMs(wait),
    slow.map(({ name }) => name),
    facts,
  );
  const load = overloadDetailOf(wait.target, (facts.reports?.nowMs ?? 0) - sinceMs, context);
  return {
    cause: text.cause,
    title: detail.title ?? text.title,
    reason: `${detail.title === undefined ? text.reason : ''} ${detail.reason} ${load.reason}`,
    advice: `${load.advice ?? ''} ${detail.advice ?? text.advice}`,
  };
}

/** The operation or route behind a fault of the service itself. */
function detailOf({ fault, wait, service, members, slow, isBlocked }: Breakdown, { facts }: Context): string {
  if (wait === undefined)
    return fault === 'starved' || (fault === 'unknown' && !isBlocked) ? '' : busiestSentence(members, facts);
  if (fault === 'pool') return holderSentence(service.name, wait.target);
  if (fault === 'calls' || fault === 'traffic') return commonestSentence(service.name, wait.target, facts);
  return slowDetailOf(
    wait.target,
    delayedFromMs(wait),
    slow.map(({ name }) => name),
    facts,
  ).reason;
}

function ofTarget({ breakdown: root, others: { slow, quick } = { slow: [], quick: [] } }: SlowCause, wait: Wait): Text {
  const { target } = wait;
  const { name, key, scheme, service } = target;
  const [, many] = nounsOf(target);
  const callers = [...new Set([...whoOf(root), ...servicesOf(slow)])];
  if (root.fault === 'connection') {
    const quickMs = per(
      sumOf(quick, ({ n, ms }) => n * ms),
      sumOf(quick, ({ n }) => n),
    );
    const names = [
      ...new Set(quick.map(({ from }) => (from.service === root.service.name ? from.nodeId : from.service))),
    ];
    const contrast =
      service === null
        ? `Those of ${formatNames(names)} take ${formatMs(quickMs)}.`
        : `That time is not spent in ${name}.`;
    return {
      cause: connection(callers, target),
      title: `The ${many} of ${formatNames(callers)} to ${name} are slow`,
      reason: `The ${formatWait(root, wait)}. ${contrast} ${workSentences(root)}`,
      advice: `Look at the network and at any proxy or broker between them${service === null ? `, and at the ${many} themselves` : ''}.`,
    };
  }
  const whom =
    callers.length > 2 && quick.length === 0
      ? `all ${formatCount(callers.length, 'service')} that use it`
      : formatNames(callers);
  return {
    cause: service === null ? dependency({ scheme, place: nameIn(key) }) : { kind: 'service', name },
    title: `${name} is slow`,
    reason: `${asSentence(formatWait(root, wait, ' to it'))} ${callers.length > 1 ? `It is slow for ${whom}.` : ''}`,
    advice: `Check the load of ${nameIn(key)}, and the network to it. ${databaseAdviceOf(target)?.ifWaiting ?? ''}`,
  };
}

type Parts = readonly [what: string, evidence: string, advice: string];

const workNounOf = ({ slow }: Breakdown): string =>
  slow[0] === undefined ? 'request or message' : nounOf(slow[0].name);

function ofCalls(breakdown: Breakdown, wait: Wait): Parts {
  const [service, { fault }] = [breakdown.service.name, breakdown];
  const { name } = wait.target;
  const [noun, [, many]] = [workNounOf(breakdown), nounsOf(wait.target)];
  const share = formatShareOf(breakdown, wait);
  if (fault === 'calls')
    return [
      `more ${many} to ${name} for each ${noun}`,
      `A ${noun} makes ${against(breakdown, wait, ({ n }) => formatMean(per(n, wait.workCount)), ` ${many} to ${name}`)}. They take ${share}.`,
      `Look for ${many} in a loop in ${service}, for retries, and for a cache that misses.`,
    ];
  if (fault === 'pool')
    return [
      `waiting for the pool of connections to ${name}`,
      `The wait for a connection is ${share}. With one, ${formatWait(breakdown, wait)}.`,
      `Look for what holds connections in ${service}, such as long transactions or a leak, or enlarge its pool.`,
    ];
  return [
    '',
    `${share} is spent on ${name}: ${formatWait(breakdown, wait)}.`,
    `Look at what ${service} asks of ${name}.`,
  ];
}

function ofProcess(breakdown: Breakdown): Parts {
  const { fault, load, rate, wait, isBlocked } = breakdown;
  const service = breakdown.service.name;
  const noun = workNounOf(breakdown);
  const route = breakdown.slow.slice(0, 1).find((one) => growthOf(one, rateOf) > growthOf(rate, Number));
  const traffic = route ? { now: rateOf(route.now), usual: rateOf(route.usual) } : rate;
  const shareOf = (field: 'gcMs' | 'runQueueMs'): string =>
    against(breakdown, load, (one) => formatPart(one[field], one.spanMs), ' of the time');
  switch (fault) {
    case 'cpu':
      return [
        'its own code keeps the CPU busy',
        `For each ${noun} the event loop uses ${against(breakdown, load, ({ cpuMs, n }) => formatMs(per(cpuMs, n)), ' of CPU')}.`,
        `Take a CPU profile of ${service}, for example with node --cpu-prof.`,
      ];
    case 'gc':
      return [
        'garbage collection',
        `The collector pauses the process for ${shareOf('gcMs')}.`,
        `Look for what fills the heap of ${service}, or raise its --max-old-space-size.`,
      ];
    case 'starved':
      return [
        'starved of CPU',
        `The process waits for a CPU ${shareOf('runQueueMs')}.`,
        'Look at its CPU limit, and at what else runs on its host.',
      ];
    case 'traffic':
      return [
        'more traffic than usual',
        `A member handles ${against(breakdown, traffic, (one) => formatMean(1000 * one), ` ${breakdown.slow.length === 0 ? 'requests or messages' : `${noun}s`}${route ? ' of that kind' : ''} a second`)}. ${wait ? `${formatShareOf(breakdown, wait)} is spent waiting for ${wait.target.name}.` : ''}`,
        `Find out where the traffic comes from. If it is wanted, ${wait ? `look at the capacity of ${wait.target.name}, and at the pool` : `add members to ${service}`}.`,
      ];
    case 'target':
    case 'connection':
    case 'calls':
    case 'pool':
    case 'unknown':
      return isBlocked
        ? [
            'its event loop stands still',
            'It uses little CPU meanwhile.',
            `Look for synchronous calls in ${service}, such as to a disk or a child process.`,
          ]
        : [
            '',
            'The added time cannot be placed: neither the CPU nor any one observed target takes most of it.',
            `Look for a lock, a queue, a timer, the thread pool or an unobserved library in ${service}.`,
          ];
  }
}
