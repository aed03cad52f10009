/**
 * Converts gateway messages to the brief form. A gateway of the previous release lacks that form and sends all vitals
 * of all members every second; only the changed scores are kept. Pure.
 */
import type { WatchMessage } from '@muster/contracts';
import { worstTerm } from '@muster/explain';
import type { BriefMessage, Member } from './brief-message.js';

type FullMember = Extract<WatchMessage, { kind: 'member' }>['member'];

/** `scoreOf`: the score that is known of a member so far. */
export function inBrief(
  message: WatchMessage | BriefMessage,
  scoreOf: (nodeId: string) => number | undefined,
): BriefMessage {
  switch (message.kind) {
    case 'snapshot': {
      const membership = Object.entries(message.status.membership).map(([nodeId, member]) => [nodeId, short(member)]);
      return { kind: 'snapshot', status: { ...message.status, membership: Object.fromEntries(membership) } };
    }
    case 'member':
      return { ...message, member: short(message.member) };
    case 'pulse': {
      if (!('pulses' in message)) return message;
      const { pulses, ageMs = 0, ...quorum } = message;
      const scores = pulses
        .map(({ nodeId, healthScore }) => [nodeId, Math.round(healthScore)] as [string, number])
        .filter(([nodeId, score]) => scoreOf(nodeId) !== score);
      return { ...quorum, ageMs, scores };
    }
    case 'brakes':
    case 'removed':
      return message;
  }
}

function short(member: Member | FullMember): Member {
  if (!('healthTerms' in member)) return member;
  const { vitals: _, healthTerms: __, phiScore: ___, ...rest } = member;
  return { ...rest, healthScore: Math.round(member.healthScore), worst: worstTerm(member) };
}
