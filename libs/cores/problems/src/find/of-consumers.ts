/** Messages that are sent, and not handled: their handler does not answer, or their last consumer has left. */
import { asSentence, formatNames } from '@muster/explain';
import { destinationsOf, formatWork, isAwaitedHandler, isDestination, type Report } from '@muster/reports';
import { hangAdviceOf } from './errors.js';
import { type Facts, freshReportOf, type Watched } from './facts.js';
import { isPeer } from './member-status.js';
import type { Service, Trouble } from './trouble.js';

/** A handler that has been under way for long, and is not seen to wait for a call. */
export const waitingHandlerIn = (report: Report | undefined): Report['waiting'][number] | undefined =>
  report?.waiting.find(
    ({ route, via }) =>
      isAwaitedHandler(route) && (via === undefined ? !report.calls.some(({ slow }) => slow) : via === ''),
  );

/** Callers give up sooner than a member calls its own handler hung. */
export function waitingHandlers({ name, own, isSuspected }: Service, facts: Facts): Trouble | null {
  const members = isSuspected ? own.filter((one) => waitingHandlerIn(freshReportOf(one, facts))) : [];
  const handler = members[0] && waitingHandlerIn(freshReportOf(members[0], facts));
  if (handler === undefined) return null;
  const work = formatWork(handler.route);
  return {
    kind: 'failing',
    fault: 'timeout',
    title: `${name} does not answer in ${work}`,
    reason: asSentence(
      `${work} has taken messages on ${formatNames(members.map(({ nodeId }) => nodeId))}, and their senders got no answer in time`,
    ),
    advice: hangAdviceOf(name),
    members,
    openedAtUnixMs: facts.nowUnixMs,
  };
}

interface Send {
  readonly service: string;
  readonly n: number;
}

/** All services of one evaluation ask for the same. */
const knownOrphans = new WeakMap<Facts, ReadonlyMap<string, readonly Send[]>>();

/** The sends to each destination that no member has subscribed to, apart from those that have left. */
function orphansIn(facts: Facts): ReadonlyMap<string, readonly Send[]> {
  const known = knownOrphans.get(facts);
  if (known !== undefined) return known;
  const staying = facts.members.filter(({ status }) => status !== 'LEFT');
  const sends = staying.flatMap((member) =>
    (freshReportOf(member, facts)?.calls ?? [])
      .filter(({ to }) => isDestination(to))
      .map(({ to, n }) => ({ to, n, service: member.service })),
  );
  const orphans = Map.groupBy(sends, ({ to }) => to);
  for (const url of subscriptionsOf(staying, facts)) orphans.delete(url);
  knownOrphans.set(facts, orphans);
  return orphans;
}

function subscriptionsOf(members: readonly Watched[], { reports }: Facts): Set<string> {
  const distinct = new Map(members.map((one) => reports?.of(one)).map((one) => [one?.subscriptions, one]));
  return new Set([...distinct.values()].flatMap(destinationsOf));
}

/** The consumer that was the last of its kind. A newer version may have dropped its handlers on purpose. */
function lastConsumerOf(all: readonly Watched[], facts: Facts): Watched | undefined {
  const left = all.filter((one) => one.status === 'LEFT' && facts.reports?.of(one)?.subscriptions);
  if (left.length === 0) return undefined;
  const kept = subscriptionsOf(
    all.filter(({ status }) => status !== 'LEFT'),
    facts,
  );
  const last = left
    .sort((a, b) => b.changedAtUnixMs - a.changedAtUnixMs)
    .find((one) => destinationsOf(facts.reports?.of(one)).every((url) => !kept.has(url)));
  if (last === undefined) return undefined;
  const newer = all.filter((one) => one.incarnation > last.incarnation && isPeer(one, [last]));
  return newer.some(({ tags }) => tags['version'] !== last.tags['version']) ? undefined : last;
}

export function unconsumed({ name, all, isOpen }: Service, facts: Facts): Trouble | null {
  const last = lastConsumerOf(all, facts);
  // Another problem of the service may be open, and then nothing else waits for a restart.
  if (last === undefined || (isOpen && facts.nowUnixMs - last.changedAtUnixMs < facts.graceMs)) return null;
  const sends = destinationsOf(facts.reports?.of(last)).flatMap((url) => orphansIn(facts).get(url) ?? []);
  const senders = [...new Set(sends.filter(({ n }) => isOpen || n > 0).map(({ service }) => service))].sort();
  if (senders.length === 0) return null;
  return {
    kind: 'too-few',
    fault: 'unconsumed',
    title: `${name} has no consumer left, and messages are still sent to it`,
    reason: `${last.nodeId} was the last to leave, in an orderly way. The messages come from ${formatNames(senders)}.`,
    advice: `Start a consumer of ${name}, or stop sending these messages.`,
    members: [last],
    openedAtUnixMs: last.changedAtUnixMs,
  };
}
