/**
 * Says which operation, route or caller is behind a problem, such as a slow query or a route that holds connections.
 */
import {
  formatCount,
  formatMs,
  formatNames,
  formatNumber,
  formatSeconds,
  formatShare,
  formatWork,
} from '@muster/explain';
import { findDatabaseAdvice, chooseCallNouns } from '@muster/report-texts';
import { type Calls, listCallingServices, sumBy, type Target } from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import { computeMeanDurationMs, divideOrZero } from '../links/added-time.js';
import {
  findDominantOperation,
  type Owned,
  findSlowOperation,
  type Stall,
  analyzeStall,
  extractTable,
  listTimedOperations,
} from '../links/operations.js';
import { findBlocker, findBusiestRoute, findHolder, findOverloader } from '../links/suspects.js';
import type { Context } from '../topology/topology.js';
import { chooseVerb, chooseWorkNoun, formatRoughMs, joinSentences } from './phrases.js';
import { formatHotFunction } from './strain.js';

/** A detail adds to the text about a server. If it has a title, that title replaces the one about the whole server. */
export interface Detail {
  readonly title?: string;
  readonly reason: string;
  readonly advice?: string | undefined;
  readonly isLocked?: true;
}

export const NO_DETAIL: Detail = { reason: '' };

const formatRouteOrBackground = (route: string): string => (route === '' ? 'background code' : formatWork(route));

/** Returns a phrase such as `GET /talk in site`, which says who runs an operation. */
const formatOwner = ({ service, route }: Owned): string =>
  route === undefined ? service : `${formatRouteOrBackground(route)} in ${service}`;

const listCallsOfService = (service: string, target: Target | undefined): Calls[] =>
  target?.calls.filter(({ from }) => from.service === service) ?? [];

/** Names the operations that wait at the server. If none waits, it names those that fail. */
function formatTroubledOperations(stall: Stall): string {
  const waiting = stall.operations.filter((operation) => operation.waiting > 0);
  const troubled = waiting.length > 0 ? waiting : stall.operations;
  const [commonest] = troubled;
  const [oldest] = troubled.toSorted((left, right) => right.ms - left.ms);
  if (commonest === undefined || oldest === undefined) return '';
  const others = formatNames([...new Set(troubled.map(({ of }) => of))].filter((name) => name !== commonest.of));
  // An older operation on the same table may be the one behind which the others queue.
  const mayQueueBehindOldest =
    oldest.of !== commonest.of && extractTable(oldest.of) === (extractTable(commonest.of) ?? '');
  return joinSentences(
    `${waiting.length > 0 ? 'Blocked at the server' : 'Failing'}: ${commonest.of} (for example from ${formatOwner(commonest)})${others && `, and also ${others}`}.`,
    mayQueueBehindOldest && `The oldest is ${oldest.of}, from ${formatOwner(oldest)}.`,
  );
}

function formatBlocker(target: Target, stall: Stall): string {
  const blocker = findBlocker(target, stall);
  if (blocker === undefined) return '';
  const { from, route, ms, operation, running } = blocker;
  return `Suspect: a transaction from ${formatOwner({ service: from.nodeId, route })} has run ${operation}, and is still open after ${formatSeconds(ms)}${running === undefined ? ', idle' : ''}.`;
}

/** Describes the calls that wait or time out at a database, and the transaction that may block them. */
export function wordStall(target: Target): Detail {
  const stall = analyzeStall(target);
  const { table, operations } = stall;
  const troubled = formatTroubledOperations(stall);
  if (table !== undefined)
    return {
      title: `${operations.find(({ of }) => extractTable(of) === table)?.of} is blocked on ${target.name}`,
      reason: joinSentences(
        `The server has answered later queries, so ${table} or a joined table may be locked, or the query is very slow.`,
        troubled,
        formatBlocker(target, stall),
      ),
      advice: findDatabaseAdvice(target)?.ifWaiting,
      isLocked: true,
    };
  const mayBeLocked = stall.isServerAlive && operations.some(({ of, waiting }) => waiting > 0 && extractTable(of));
  // A transaction is suspected only if all trouble is on one table, because an open transaction alone proves nothing:
  // on a frozen server, transactions stay open too.
  const isOnOneTable = new Set(operations.map(({ of }) => extractTable(of))).size === 1;
  return {
    reason: joinSentences(
      troubled,
      mayBeLocked &&
        'The server responds to other queries, so a table may be locked, or these connections may be cut off.',
      isOnOneTable && formatBlocker(target, stall),
    ),
  };
}

/** Names the operation that takes longer than `slowFromMs` and delays the given routes, if a single one does. */
export function wordSlowOperation(target: Target, slowFromMs: number, routes: readonly string[], facts: Facts): Detail {
  const operations = listTimedOperations(target.calls, facts);
  const [, calls] = chooseCallNouns(target);
  const found = findSlowOperation(operations, slowFromMs, routes);
  if (found === undefined) {
    const areAllSlow =
      operations.length > 1 && operations.every((operation) => computeMeanDurationMs(operation) > slowFromMs);
    if (areAllSlow) return { reason: `All kinds of ${calls} are slow.` };
    const costliest = findDominantOperation(operations);
    if (costliest === undefined || computeMeanDurationMs(costliest) <= slowFromMs) return NO_DETAIL;
    return { reason: `Most of the time goes to ${costliest.of}, for example from ${formatOwner(costliest)}.` };
  }
  const { slow, quickMs } = found;
  const usually = slow.usualMs === undefined ? '' : `, usually ${formatMs(slow.usualMs)}`;
  return {
    title: `${slow.of} is slow on ${target.name}`,
    reason: joinSentences(
      `${slow.of} takes ${formatMs(computeMeanDurationMs(slow))}${usually}, for example from ${formatOwner(slow)}.`,
      `Most other ${calls} are fast, at ${formatMs(quickMs)}.`,
      formatBlocker(target, { ...analyzeStall(target), table: extractTable(slow.of) }),
    ),
    advice: findDatabaseAdvice(target)?.ifSlow,
  };
}

/**
 * Names the caller whose number of calls rose suddenly when the trouble began. If the target has an open problem, the
 * opening time of that problem is used instead of `beganAgoMs`.
 */
export function wordOverload(target: Target, beganAgoMs: number, { facts, past }: Context): Detail {
  const problem = past.findProblem(target.key);
  const overloader = findOverloader(target, problem ? past.agoMs(problem.openedAtUnixMs) : beganAgoMs, facts);
  if (overloader === undefined) return NO_DETAIL;
  const { service, now, before, ofOthers } = overloader;
  const otherCallers = formatNames(listCallingServices(target.calls).filter((name) => name !== service));
  return {
    reason: joinSentences(
      `Suspect: ${service}, whose ${chooseCallNouns(target)[1]} jumped from ${formatNumber(before)} to ${formatNumber(now)} in 10 s as this began, against ${formatNumber(ofOthers)} of ${otherCallers}.`,
      formatCostliestOperation(service, target, facts),
    ),
    advice: `Find out what ${service} has started doing, and pause or throttle it.`,
  };
}

/**
 * Names the operation that takes most of the time of a service's calls to the target. A one-word operation such as
 * `GET` is named only if its route is known, because the word alone would not help to find the code.
 */
function formatCostliestOperation(service: string, target: Target, facts: Facts): string {
  const operation = findDominantOperation(listTimedOperations(listCallsOfService(service, target), facts));
  if (operation?.route) return `It mostly runs ${operation.of}, in ${formatWork(operation.route)}.`;
  return operation?.of.includes(' ') ? `It mostly runs ${operation.of}.` : '';
}

export function formatCommonestOperation(service: string, target: Target, facts: Facts): string {
  const operations = listTimedOperations(listCallsOfService(service, target), facts);
  const [commonest] = operations.toSorted((left, right) => right.n - left.n);
  // Operations without a name of their own are counted together in one entry. If that entry has the most calls, no
  // operation is named, because the entry may hide the commonest one.
  if (!commonest?.of) return '';
  const count = sumBy(operations, ({ n }) => n);
  return `Its most frequent ${chooseCallNouns(target)[0]} is ${commonest.of}: ${formatShare(divideOrZero(commonest.n, count))} of all that ${service} sends there.`;
}

/** Names the route that holds the connections of an exhausted pool. */
export function formatConnectionHolder(service: string, target: Target | undefined): string {
  const holder = findHolder(listCallsOfService(service, target));
  if (holder === undefined) return '';
  const { route, n: heldCount, of: poolSize, ms: oldestMs, idle, ended } = holder;
  const formatPart = (count: number): string => (count === heldCount && heldCount > 1 ? 'All' : formatNumber(count));
  return joinSentences(
    route === undefined
      ? `The oldest checkout was ${formatMs(oldestMs)} ago.`
      : `Suspect: ${formatRouteOrBackground(route)} holds ${formatNumber(heldCount)} of the ${formatCount(poolSize, 'connection')}, the oldest for ${formatMs(oldestMs)}.`,
    idle > 0 && `${formatPart(idle)} ${chooseVerb(idle, 'is', 'are')} idle in a transaction.`,
    ended > 0 && `${formatPart(ended)} outlived the ${chooseWorkNoun(route ?? '')}, as in a leak.`,
  );
}

/** Names the route and the function that take most of the time of the event loop. */
export const formatBusiestCode = (members: readonly Watched[], facts: Facts): string =>
  joinSentences(formatBusiestRoute(members, facts), formatHotFunction(members, facts));

function formatBusiestRoute(members: readonly Watched[], facts: Facts): string {
  const busiest = findBusiestRoute(members, facts);
  if (busiest === undefined) return '';
  const { route, ms, busyMs } = busiest;
  return `Suspect: ${formatWork(route)}, whose code takes ${formatShare(Math.min(1, divideOrZero(ms, busyMs)))} of the event loop's busy time, ${formatRoughMs(computeMeanDurationMs(busiest))} for each ${chooseWorkNoun(route)}.`;
}
