/** The properties that compare Muster with its twin. Each returns what is broken, or null. `owned.ts` has the sixth. */
import type { TwinCase } from './case.js';
import { EVENTS } from './events.js';
import type { Played, PlayedByMuster } from './play.js';
import type { Ending, Request } from './types.js';

export interface Comparison {
  readonly played: TwinCase;
  readonly muster: PlayedByMuster;
  readonly twin: Played;
}

/** The twin learns of a start or an end at once, and Muster within this time. */
const NEWS_MS = 100;
const TRIES_MAX = 16;

const isGood = (request: Request, ending: Ending | undefined): boolean =>
  ending?.kind === 'answered' &&
  ending.status === 200 &&
  request.effect !== 'unauthorised' &&
  !isStranger(request, ending);

const isStranger = ({ service }: Request, ending: Ending | undefined): boolean =>
  ending?.kind === 'answered' && (ending.service !== service || ending.isCopy);

export function checkRightService({ played, muster }: Comparison): string | null {
  const strayed = played.requests.filter((request, index) => isStranger(request, muster.endings[index]));
  if (strayed.length === 0) return null;
  return `another service or environment answers ${strayed.length} requests, from ${strayed[0]?.atMs} ms on`;
}

/**
 * Chance decides which requests meet a fault, so the allowance is three standard deviations of the number of requests
 * that only one of the two has served. The requests that arrive before a change can be known are allowed too.
 */
function findExcessLoss({ played, muster, twin }: Comparison, isCounted: (request: Request) => boolean): string | null {
  if (played.events.some(({ kind }) => EVENTS[kind].isOrderedLoss)) return null;
  let [won, lost] = [0, 0];
  for (const [index, request] of played.requests.entries()) {
    const [ours, theirs] = [isGood(request, muster.endings[index]), isGood(request, twin.endings[index])];
    if (ours === theirs || !isCounted(request)) continue;
    if (ours) won += 1;
    else lost += 1;
  }
  const changeCount = played.events.length * played.services[0].memberCount;
  const allowance = 3 * Math.sqrt(won + lost) + (changeCount * NEWS_MS * played.requests.length) / played.endMs;
  return lost - won <= allowance
    ? null
    : `Muster serves ${lost - won} requests fewer than its twin (${lost} lost, ${won} won)`;
}

/**
 * A member that stands still until it is DOWN gets no requests, as the operator's time limits demand. In the twin, its
 * callers wait, and some are served if it comes back. Requests that are open during that time are left out.
 */
export function checkNoWorse(comparison: Comparison): string | null {
  const { seconds } = comparison.muster;
  const [from, until] = [
    seconds.findIndex(({ hasHungMember }) => hasHungMember),
    seconds.findLastIndex(({ hasHungMember }) => hasHungMember),
  ];
  return findExcessLoss(
    comparison,
    ({ atMs, deadlineMs }) => from === -1 || atMs + deadlineMs < 1000 * from || atMs > 1000 * (until + 2),
  );
}

/** Whether No worse holds only because of that exception. */
export const isExcusedByDown = (comparison: Comparison): boolean =>
  checkNoWorse(comparison) === null && findExcessLoss(comparison, () => true) !== null;

export function checkContained({ played, muster, twin }: Comparison): string | null {
  for (const [request, count] of muster.harmed)
    if (count > 2)
      return `the request at ${request.atMs} ms stalls or crashes ${count} members, and in a round robin one`;
  const [subject, bystander] = played.services;
  // Routes that share the queue of a member trouble each other in the twin too.
  const areQuickRoutesSpared =
    subject.limit === Infinity && played.events.every(({ kind }) => EVENTS[kind].sparesQuickRoutes);
  const isSpared = ({ service, route }: Request): boolean =>
    service === bystander.name || (areQuickRoutesSpared && route !== 'GET /slow');
  const lost = played.requests.filter(
    (request, index) =>
      isSpared(request) && isGood(request, twin.endings[index]) && !isGood(request, muster.endings[index]),
  );
  const [first] = lost;
  return first === undefined
    ? null
    : `${first.route} of ${first.service} loses ${lost.length} requests to trouble elsewhere, from ${first.atMs} ms on`;
}

/** Virtual time has no event loop. It shows that the work and the memory for a request are bounded. */
export function checkGuest({ muster: { triesMax, heldCount } }: Comparison): string | null {
  if (triesMax > TRIES_MAX) return `a request is tried ${triesMax} times`;
  return heldCount === 0 ? null : `the caller still holds ${heldCount} records of requests that have ended`;
}

export const checkOneAnswer = ({ muster }: Comparison): string | null => muster.disagreement;
