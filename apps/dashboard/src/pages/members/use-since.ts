/** Reads since when members have had their marks. The live view lacks those times. */
import type { Why } from '@muster/contracts';
import { useQueries } from '@tanstack/react-query';
import { queryOptionsOf, read } from '../../data/reads.js';
import type { Member } from '../../live/brief-message.js';
import { isHeldByMark, sinceOf } from '../member/since.js';
import type { MarkedSince } from './order.js';

/** Each takes a request, so further members show no time. */
const READS_MAX = 50;
const OPTIONS = { subject: null, absentAt: [404] };

/** By node id, for the members that a mark holds out of rotation. */
export function useMarkedSince(members: readonly Member[]): MarkedSince {
  const held = members.filter(isHeldByMark).slice(0, READS_MAX);
  return useQueries({
    queries: held.map(({ nodeId, index }) => {
      const path = `/cluster/members/${encodeURIComponent(nodeId)}/why`;
      // The index is part of the key, so that a change of the member reads it again.
      const { placeholderData: _, ...options } = queryOptionsOf(`${path} ${index}`, OPTIONS);
      return { ...options, queryFn: ({ signal }: { signal: AbortSignal }) => read<Why>(path, signal, OPTIONS) };
    }),
    combine: (results) =>
      Object.fromEntries(held.map((member, at) => [member.nodeId, sinceOf(member, results[at]?.data?.marked)])),
  });
}
