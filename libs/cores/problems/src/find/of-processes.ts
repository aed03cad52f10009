/** Processes that crash at their start or again and again, and those that are about to. */
import { asSentence, formatCount, formatNames, formatSeconds } from '@muster/explain';
import { formatNearLimit, isConnectionLost, LOOP_FROM, LOOP_OVER_AFTER, NEAR_MS } from '@muster/reports';
import type { Facts, Watched } from './facts.js';
import { withRollout } from './of-versions.js';
import { isServing } from './member-status.js';
import { ofOne, reasonWithPod, type Service, titleOf, type Trouble } from './trouble.js';

export function crashLoop({ name, all, own, crashes, servingCount }: Service, facts: Facts): Trouble | null {
  const { nowUnixMs } = facts;
  const lasting = crashes
    .filter(
      ({ lastAgoMs, gapMs }) =>
        servingCount === 0 || lastAgoMs < Math.max(LOOP_OVER_AFTER.leastMs, LOOP_OVER_AFTER.timesGap * gapMs),
    )
    .filter((one) => one.isAtStart || one.count >= LOOP_FROM);
  const last = lasting.at(-1);
  if (last === undefined) return null;
  const count = lasting.reduce((sum, one) => sum + one.count, 0);
  const forMs = Math.max(...lasting.map(({ firstAgoMs }) => firstAgoMs));
  const nodeIds = lasting.map(({ nodeId }) => nodeId);
  // A loop stays open for minutes after its last crash, and must not hide the later loss of another member.
  const isLostSince = ({ nodeId, status, changedAtUnixMs }: Watched): boolean =>
    status === 'DOWN' && !nodeIds.includes(nodeId) && nowUnixMs - changedAtUnixMs < last.lastAgoMs;
  if (own.some(isLostSince)) return null;
  const often = count === 1 ? '' : ` ${formatCount(count, 'crash', 'crashes')} in ${formatSeconds(forMs)}.`;
  const running = own.filter(isServing).map(({ tags }) => tags['version']);
  const previous = running[0] ?? all[0]?.tags['version'];
  const isNew = last.version !== undefined && previous !== undefined && ![previous, ...running].includes(last.version);
  return {
    kind: last.isAtStart ? 'not-ready' : 'damped',
    ...(last.isAtStart && { fault: 'start' }),
    title: `${formatNames(nodeIds.toSorted())} ${nodeIds.length === 1 ? 'crashes' : 'crash'} ${last.isAtStart ? 'at start' : 'again and again'}${isNew ? ` on the new version ${last.version}` : ''}`,
    ...reasonWithPod(
      `${nodeIds.length === 1 ? '' : `${last.nodeId}: `}${asSentence(last.lastWords)}${often}`,
      last.isAtStart ? undefined : all.find(({ nodeId }) => nodeId === last.nodeId),
      facts,
    ),
    isOfConnection: isConnectionLost(last.lastWords),
    advice: isNew
      ? `Fix that error, or roll ${name} back to ${previous}.`
      : `Fix that error, or roll back the last change to ${name} or its settings.`,
    members: all.filter(({ nodeId }) => nodeIds.includes(nodeId)),
    openedAtUnixMs: Math.round(nowUnixMs - forMs),
  };
}

export function nearLimit({ name, own, isOpen }: Service, facts: Facts): Trouble | null {
  const { nowUnixMs, reports } = facts;
  const near = own.flatMap((member) => {
    const { nearLimits: [limit] = [], nearForMs = 0, isStale = true } = reports?.of(member) ?? {};
    // Near its limit, a process may do little but collect garbage.
    return limit === undefined || (isStale && !isOpen) || nearForMs < NEAR_MS ? [] : { member, limit, nearForMs };
  });
  const [first] = near;
  if (first === undefined) return null;
  const members = near.filter(({ limit }) => limit.resource === first.limit.resource).map(({ member }) => member);
  const isHeap = first.limit.resource === 'heap';
  const what = `running out of ${isHeap ? 'heap' : 'file descriptors'}`;
  const trouble: Trouble = {
    kind: 'degraded',
    title: titleOf(name, members, [`is ${what}`, `are ${what}`]),
    reason: ofOne(
      first.member,
      members,
      `It uses ${formatNearLimit(first.limit)}${isHeap ? ', after a full garbage collection' : ''}.`,
    ),
    advice: isHeap
      ? 'Restart it before it crashes. Then look for a leak, or raise --max-old-space-size.'
      : 'Look for sockets or files that are never closed, or raise ulimit -n.',
    members,
    openedAtUnixMs: Math.round(nowUnixMs - first.nearForMs),
  };
  return withRollout(trouble, name, facts);
}
