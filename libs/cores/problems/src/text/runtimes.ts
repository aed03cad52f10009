/** Words what depends on the runtime of members, and on what they cannot see. */
import { findRuntimeAdvice, type RuntimeAdvice } from '@muster/report-texts';
import type { Facts, Watched } from '../input/facts.js';
import type { Service } from '../topology/topology.js';
import { joinSentences } from './phrases.js';

export const findAdviceFor = (members: readonly Watched[], { reports }: Facts): RuntimeAdvice =>
  findRuntimeAdvice(members.flatMap((member) => reports?.findReport(member)?.observation.runtime ?? []));

export function adviseOnHang({ name, expected }: Service, facts: Facts): string {
  const { hangs, showStacks } = findAdviceFor(expected, facts);
  return joinSentences(
    `Check ${name} for ${hangs}, and for a call that Muster cannot see.`,
    showStacks && `To see where it waits, ${showStacks}.`,
  );
}

export const formatUnseenHang = (name: string): string =>
  `Muster sees the work of ${name} only when it ends, so that work may be hanging.`;

export const UNSEEN_WAIT = 'Muster cannot see whether the calls wait there, or already in their callers or on the way.';
