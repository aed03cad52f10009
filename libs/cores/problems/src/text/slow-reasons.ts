/** Says why a service itself is slow: because of how it calls a target, or because of its process. */
import { formatMean, formatMs } from '@muster/explain';
import { chooseCallNouns, type RuntimeAdvice } from '@muster/report-texts';
import type { Facts } from '../input/facts.js';
import { computeGrowth, divideOrZero, computeWorkRate, type Wait } from '../links/added-time.js';
import type { Breakdown } from '../links/breakdown.js';
import { chooseWorkNoun, joinSentences } from './phrases.js';
import { findAdviceFor } from './runtimes.js';
import { formatAddedShare, formatComparison, formatPart, formatWait } from './slow-figures.js';
import { adviseOnFunction, findDominantFunction, wordFullPool } from './strain.js';
import type { Reason } from './words.js';

/** A verdict outlasts the measurement that it rests on, so the text must do without figures for a while. */
const FORMERLY_FULL_POOL: Reason = {
  label: 'its thread pool is full',
  evidence: 'Its jobs have waited for a thread of the pool.',
  advice: 'Check its file system calls, crypto and compression, or raise UV_THREADPOOL_SIZE.',
};

const chooseNoun = ({ slow: [worst] }: Breakdown): string =>
  worst === undefined ? 'request or message' : chooseWorkNoun(worst.name);

export function wordSlowCalls(breakdown: Breakdown, wait: Wait): Reason {
  const service = breakdown.service.name;
  const target = wait.target.name;
  const share = formatAddedShare(breakdown, wait);
  if (breakdown.fault === 'calls') {
    const noun = chooseNoun(breakdown);
    const [, calls] = chooseCallNouns(wait.target);
    const counts = formatComparison(
      breakdown,
      wait,
      ({ n }) => formatMean(divideOrZero(n, wait.workCount)),
      ` ${calls} to ${target}`,
    );
    return {
      label: `more ${calls} to ${target} per ${noun}`,
      evidence: `A ${noun} makes ${counts}. They take ${share}.`,
      advice: `Check ${service} for ${calls} in a loop, for retries, and for cache misses.`,
    };
  }
  if (breakdown.fault === 'pool')
    return {
      label: `waiting for the pool of connections to ${target}`,
      evidence: `The wait for a connection is ${share}. Once connected, ${formatWait(breakdown, wait)}.`,
      advice: `Find what holds connections in ${service}, such as long transactions or a leak, or increase its pool size.`,
    };
  return {
    label: '',
    evidence: `${share} is spent on ${target}: ${formatWait(breakdown, wait)}.`,
    advice: `Check what ${service} sends to ${target}.`,
  };
}

export function wordSlowProcess(breakdown: Breakdown, facts: Facts): Reason {
  const { fault, load } = breakdown;
  const service = breakdown.service.name;
  const ofRuntime = findAdviceFor(breakdown.members, facts);
  const formatTimeShare = (field: 'gcMs' | 'runQueueMs'): string =>
    formatComparison(breakdown, load, (use) => formatPart(use[field], use.spanMs), ' of the time');
  switch (fault) {
    case 'cpu': {
      const cpu = formatComparison(breakdown, load, ({ cpuMs, n }) => formatMs(divideOrZero(cpuMs, n)), ' of CPU');
      const place = findDominantFunction(breakdown.members, facts);
      return {
        label: `${place ?? 'its own code'} keeps the CPU busy`,
        evidence: `For each ${chooseNoun(breakdown)} the event loop uses ${cpu}.`,
        advice: place ? adviseOnFunction(place) : `Take a CPU profile of ${service}, ${ofRuntime.profiler}.`,
      };
    }
    case 'threads':
      return wordFullPool(breakdown.members, facts) ?? FORMERLY_FULL_POOL;
    case 'gc':
      return {
        label: 'garbage collection',
        evidence: `The collector pauses the process for ${formatTimeShare('gcMs')}.`,
        advice: `Find what fills the heap of ${service}, or raise ${ofRuntime.memoryLimit}.`,
      };
    case 'starved':
      return {
        label: 'starved of CPU',
        evidence: `The process waits for a CPU ${formatTimeShare('runQueueMs')}.`,
        advice: 'Check its CPU limit, and what else is running on its host.',
      };
    case 'traffic':
      return wordMoreTraffic(breakdown);
    case 'target':
    case 'connection':
    case 'calls':
    case 'pool':
    case 'unknown':
      return wordUnplacedTime(breakdown, ofRuntime);
  }
}

/** Gives the rate of the slowest route if that rate has grown more than the rate of the whole service. */
function wordMoreTraffic(breakdown: Breakdown): Reason {
  const { slow, rate, wait, service } = breakdown;
  const route = slow.slice(0, 1).find((work) => computeGrowth(work, computeWorkRate) > computeGrowth(rate, Number));
  const traffic = route ? { now: computeWorkRate(route.now), usual: computeWorkRate(route.usual) } : rate;
  const nouns = slow.length === 0 ? 'requests or messages' : `${chooseNoun(breakdown)}s`;
  const unit = ` ${nouns}${route ? ' of that kind' : ''} a second`;
  const remedy = wait
    ? `check the capacity of ${wait.target.name}, and the connection pool`
    : `add members to ${service.name}`;
  return {
    label: 'more traffic than usual',
    evidence: joinSentences(
      `A member handles ${formatComparison(breakdown, traffic, (perMs) => formatMean(1000 * perMs), unit)}.`,
      wait && `${formatAddedShare(breakdown, wait)} is spent waiting for ${wait.target.name}.`,
    ),
    advice: `Find out where the traffic comes from. If it is legitimate, ${remedy}.`,
  };
}

function wordUnplacedTime(
  { isBlocked, isOwnTimeKnown, service }: Breakdown,
  { delays, profiler }: RuntimeAdvice,
): Reason {
  if (isBlocked)
    return {
      label: 'its event loop is blocked',
      evidence: 'It uses little CPU meanwhile.',
      advice: `Check ${service.name} for synchronous calls, such as to a disk or a child process.`,
    };
  if (!isOwnTimeKnown)
    return {
      label: '',
      evidence: `The cause is unknown: no call that Muster sees takes most of the added time, and it cannot see how long ${service.name} computes.`,
      advice: `Take a CPU profile of ${service.name}, ${profiler}. If it is idle, check for ${delays} or a call that Muster cannot see.`,
    };
  return {
    label: '',
    evidence: 'The cause is unknown: neither the CPU nor any call that Muster sees takes most of the added time.',
    advice: `Check ${service.name} for ${delays} or a library that Muster cannot see.`,
  };
}
