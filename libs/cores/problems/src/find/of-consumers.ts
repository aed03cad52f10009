/** Messages that are sent, and not handled: their handler does not answer, or their last consumer has left. */
import { asSentence, formatNames } from '@muster/explain';
import { destinationsOf, formatWork, isHandler, type Report } from '@muster/reports';
import { hangAdviceOf } from './errors.js';
import { type Facts, freshReportOf, servicesOf } from './facts.js';
import type { Service, Trouble } from './trouble.js';

/** A handler that has been under way for long, and is not seen to wait for a call. */
export const waitingHandlerIn = (report: Report | undefined): Report['waiting'][number] | undefined =>
  report?.waiting.find(({ route, via }) => isHandler(route) && !via);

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

/** A newer version may have dropped its handlers on purpose. */
export function unconsumed({ name, all, isOpen }: Service, facts: Facts): Trouble | null {
  const { reports, members } = facts;
  if (!all.some(({ status }) => status === 'LEFT')) return null;
  const consumers = all.filter((one) => reports?.of(one)?.subscriptions);
  const [last] = consumers.toSorted((a, b) => b.changedAtUnixMs - a.changedAtUnixMs);
  if (last === undefined || consumers.some(({ status }) => status !== 'LEFT')) return null;
  if (all.some((one) => one.incarnation > last.incarnation && one.tags['version'] !== last.tags['version']))
    return null;
  // Another problem of the service may be open, and then nothing else waits for a restart.
  if (isOpen && facts.nowUnixMs - last.changedAtUnixMs < facts.graceMs) return null;
  const orphans = new Set(destinationsOf(reports?.of(last)));
  const others = new Map(members.map((one) => freshReportOf(one, facts)).map((one) => [one?.subscriptions, one]));
  for (const report of others.values()) for (const url of destinationsOf(report)) orphans.delete(url);
  const senders = servicesOf(
    members.filter((one) => freshReportOf(one, facts)?.calls.some(({ to, n }) => orphans.has(to) && (isOpen || n > 0))),
  );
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
