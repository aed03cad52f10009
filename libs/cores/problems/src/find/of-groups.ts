/** A consumer group that is stuck, or loses records. Its problem closes only when the group is seen to move. */
import type { ConsumerGroup } from '@muster/contracts';
import { asSentence, plain, reasonsOf, formatCount, stuckHandlerIn, stuckRemedy } from '@muster/explain';
import { PROOF_MS } from '@muster/reports';
import { type Facts, type Finding, type Findings, groupKey, naming } from './facts.js';

/** A standstill has lasted at least this long when it is reported. */
const NOTICED_AFTER_MS = 3000;
const MOVING: readonly ConsumerGroup['state'][] = ['idle', 'catching-up', 'falling-behind', 'going-back'];

export function ofGroups(facts: Facts, open: ReadonlySet<string>): Pick<Findings, 'found' | 'unknown'> {
  const { groups, kafkas, nowUnixMs, sinceUnixMs } = facts;
  const isSettled = groups !== null && nowUnixMs - sinceUnixMs > PROOF_MS;
  // Groups come worst first. The key has no Kafka, because members do not say which one they read.
  const worst = new Map((groups ?? []).toReversed().map((group) => [groupKey(group), group]));
  const found = [...worst].flatMap(([key, group]) => {
    const description = descriptionOf(group, open.has(key));
    return description === null
      ? []
      : [{ key, ...description, ...subjectOf(group), openedAtUnixMs: nowUnixMs - NOTICED_AFTER_MS }];
  });
  const unknown = [...open].filter((key) => {
    if (!key.startsWith('group/')) return false;
    const group = worst.get(key);
    return !isSettled || (group === undefined ? kafkas.length > 0 : !hasMoved(group));
  });
  return { found, unknown: new Set(unknown) };
}

const hasMoved = ({ state, lagSeconds }: ConsumerGroup): boolean =>
  MOVING.includes(state) || (state === 'flowing' && (lagSeconds ?? 0) * 1000 < PROOF_MS);

type Description = Pick<Finding, 'kind' | 'severity' | 'title' | 'reason' | 'advice' | 'fault'>;

function descriptionOf(group: ConsumerGroup, isOpen: boolean): Description | null {
  const name = `The consumer group ${plain(group.group)}`;
  const reasons = reasonsOf(group);
  const [first = ''] = reasons;
  if (group.state === 'stuck')
    return {
      kind: 'stuck',
      severity: 'critical',
      title: `${name} is stuck`,
      reason: `${sentenceOf(first, group)}${reasons.length > 1 ? ` ${formatCount(reasons.length, 'consumer')} stand still.` : ''}`,
      advice: stuckRemedy(plain(first)),
      ...(stuckHandlerIn(first) === 'outlasts' && { fault: 'evicted' }),
    };
  if (group.state === 'overtaken')
    return {
      kind: 'overtaken',
      severity: 'critical',
      title: `${name} has lost records`,
      reason: sentenceOf(first, group),
      advice: 'Kafka deleted them before they were read. Raise the retention of the topic, or add consumers.',
    };
  if (!isOpen || group.state !== 'unowned') return null;
  return {
    kind: 'stuck',
    severity: 'critical',
    title: `${name} has not moved again`,
    reason: 'Nobody consumes its records now.',
    advice: 'Start its consumers, or delete the group if it is no longer needed.',
  };
}

/** A node id keeps its spelling at the start of a sentence. */
function sentenceOf(reason: string, { members }: ConsumerGroup): string {
  const nodeId = members.find((one) => reason.startsWith(`${one}: `));
  return nodeId === undefined ? asSentence(reason) : `${nodeId}: ${asSentence(reason.slice(nodeId.length + 2))}`;
}

function subjectOf({
  group,
  kafka,
  reasons = [],
}: ConsumerGroup): Pick<Finding, 'cause' | 'group' | 'kafka' | 'nodeIds' | 'memberCount'> {
  const nodeIds = [...new Set(reasons.flatMap(({ nodeId }) => nodeId ?? []))];
  return {
    cause: { kind: 'group', name: `the consumer group ${group}` },
    group,
    ...(kafka === null ? {} : { kafka }),
    ...naming(nodeIds),
  };
}
