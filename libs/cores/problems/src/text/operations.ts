/** What a problem says of operations, and of suspects. */
import { formatCount, formatMs, formatNames, formatNumber, formatSeconds, formatShare } from '@muster/explain';
import { type Calls, databaseAdviceOf, formatWork, nounsOf, servicesOf, sumOf, type Target } from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import { meanMsOf, per } from '../links/added-time.js';
import { mostOf, type Owned, slowOperationOf, type Stall, stallOf, tableOf, timedOf } from '../links/operations.js';
import { blockerOf, busiestOf, holderOf, overloaderOf } from '../links/suspects.js';
import type { Context } from '../topology/topology.js';
import { nounOf } from './description.js';

/** With a title, it replaces what would be said of the server as a whole. */
export interface Detail {
  readonly title?: string;
  readonly reason: string;
  readonly advice?: string | undefined;
}

export const NO_DETAIL: Detail = { reason: '' };

/** `GET /talk of site`. */
const formatOwner = ({ service, route }: Owned): string =>
  route === undefined ? service : `${route === '' ? 'background code' : formatWork(route)} of ${service}`;

function troubledSentence({ operations }: Stall): string {
  const isWaiting = operations.some(({ waiting }) => waiting > 0);
  const own = operations.filter(({ waiting }) => !isWaiting || waiting > 0);
  const [most, oldest] = [own[0], own.toSorted((a, b) => b.ms - a.ms)[0]];
  if (most === undefined || oldest === undefined) return '';
  const rest = formatNames([...new Set(own.map(({ of }) => of))].filter((of) => of !== most.of));
  const isQueued = oldest.of !== most.of && tableOf(oldest.of) === (tableOf(most.of) ?? '');
  const first = isQueued ? ` The oldest is ${oldest.of}, from ${formatOwner(oldest)}.` : '';
  return `${isWaiting ? 'Waiting at the server' : 'Failing'}: ${most.of} (such as from ${formatOwner(most)})${rest && `, and also ${rest}`}.${first}`;
}

function blockerSentence(target: Target, stall: Stall): string {
  const blocker = blockerOf(target, stall);
  if (blocker === undefined) return '';
  const { from, route, ms, operation, running } = blocker;
  return `Suspect: a transaction in ${formatOwner({ service: from.nodeId, route })} has run ${operation}, and is still open after ${formatSeconds(ms)}${running === undefined ? ', idle' : ''}.`;
}

/** For calls that wait or time out at a database. */
export function stallDetailOf(target: Target): Detail {
  const stall = stallOf(target);
  const { table, operations } = stall;
  const troubled = troubledSentence(stall);
  // At a frozen server, too, transactions stay open.
  const isOfOneTable = new Set(operations.map(({ of }) => tableOf(of))).size === 1;
  const mayBeLocked = stall.isServerAlive && operations.some(({ of, waiting }) => waiting > 0 && tableOf(of));
  const doubt = mayBeLocked ? 'The server answers others, so a table may be locked, or these connections cut.' : '';
  if (table === undefined)
    return { reason: `${troubled} ${doubt} ${isOfOneTable ? blockerSentence(target, stall) : ''}` };
  const most = operations.find(({ of }) => tableOf(of) === table);
  return {
    title: `${most?.of} hangs on ${target.name}`,
    reason: `The server has answered later queries, so ${table} or a joined table may be locked, or the query is very slow. ${troubled} ${blockerSentence(target, stall)}`,
    advice: databaseAdviceOf(target)?.ifWaiting,
  };
}

/** For calls that are slow, which means longer than `limitMs`. `routes`: those that suffer. */
export function slowDetailOf(target: Target, limitMs: number, routes: readonly string[], facts: Facts): Detail {
  const [all, [, many]] = [timedOf(target.calls, facts), nounsOf(target)];
  const found = slowOperationOf(all, limitMs, routes);
  if (found === undefined) {
    const most = mostOf(all);
    const isAll = all.length > 1 && all.every((one) => meanMsOf(one) > limitMs);
    const share =
      most && meanMsOf(most) > limitMs && `Most of the time goes to ${most.of}, such as from ${formatOwner(most)}.`;
    return { reason: isAll ? `All kinds of ${many} are slow.` : share || '' };
  }
  const { slow, quickMs } = found;
  const usually = slow.usualMs === undefined ? '' : `, usually ${formatMs(slow.usualMs)}`;
  return {
    title: `${slow.of} is slow on ${target.name}`,
    reason: `${slow.of} takes ${formatMs(meanMsOf(slow))}${usually}, such as in ${formatOwner(slow)}. Most other ${many} are quick, at ${formatMs(quickMs)}. ${blockerSentence(target, { ...stallOf(target), table: tableOf(slow.of) })}`,
    advice: databaseAdviceOf(target)?.ifSlow,
  };
}

/** `agoMs`: when the trouble began, unless its problem is open. */
export function overloadDetailOf(target: Target, agoMs: number, { facts, past }: Context): Detail {
  const open = past.problems.find(({ key }) => key === target.key);
  const found = overloaderOf(target, open ? past.agoMs(open.openedAtUnixMs) : agoMs, facts);
  if (found === undefined) return NO_DETAIL;
  const { service, now, before, ofOthers } = found;
  const most = mostOf(timedOf(callsOf(service, target), facts));
  const others = formatNames(servicesOf(target.calls).filter((name) => name !== service));
  return {
    reason: `Suspect: ${service}, whose ${nounsOf(target)[1]} jumped from ${formatNumber(before)} to ${formatNumber(now)} in 10 s as this began, against ${formatNumber(ofOthers)} of ${others}. ${most?.route || most?.of.includes(' ') ? `It mostly runs ${most.of}${most.route ? `, in ${formatWork(most.route)}` : ''}.` : ''}`,
    advice: `Look at what ${service} has begun to do, and pause or throttle it.`,
  };
}

const callsOf = (service: string, target: Target | undefined): Calls[] =>
  target?.calls.filter(({ from }) => from.service === service) ?? [];

export function commonestSentence(service: string, target: Target, facts: Facts): string {
  const all = timedOf(callsOf(service, target), facts);
  const [most] = all.toSorted((a, b) => b.n - a.n);
  // The rest has no name, and may hide a commoner one.
  if (!most?.of) return '';
  const count = sumOf(all, ({ n }) => n);
  return `Its commonest ${nounsOf(target)[0]} is ${most.of}: ${formatShare(per(most.n, count))} of all that ${service} sends there.`;
}

export function holderSentence(service: string, target: Target | undefined): string {
  const holder = holderOf(callsOf(service, target));
  if (holder === undefined) return '';
  const { route, n, of, ms, idle, ended } = holder;
  const [held, part] = [
    `${formatNumber(n)} of the ${formatCount(of, 'connection')}`,
    (count: number): string => (count === n && n > 1 ? 'All' : formatNumber(count)),
  ];
  return [
    route === undefined
      ? `The oldest checkout was ${formatMs(ms)} ago.`
      : `Suspect: ${route === '' ? 'background code' : formatWork(route)} holds ${held}, the oldest for ${formatMs(ms)}.`,
    idle > 0 && `${part(idle)} ${idle === 1 ? 'is' : 'are'} idle in a transaction.`,
    ended > 0 && `${part(ended)} outlived the ${nounOf(route ?? '')}, as in a leak.`,
  ]
    .filter(Boolean)
    .join(' ');
}

export function busiestSentence(members: readonly Watched[], facts: Facts): string {
  const busiest = busiestOf(members, facts);
  if (busiest === undefined) return '';
  const { route, ms, busyMs } = busiest;
  return `Suspect: ${formatWork(route)}, whose code takes ${formatShare(Math.min(1, per(ms, busyMs)))} of the event loop's busy time, about ${formatMs(meanMsOf(busiest))} for each ${nounOf(route)}.`;
}
