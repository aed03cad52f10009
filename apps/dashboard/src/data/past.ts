/** The events that have happened, newest first, a page at a time. */
import type { ClusterEvent, PastEvents } from '@muster/contracts';
import { type InfiniteData, useInfiniteQuery } from '@tanstack/react-query';
import { useMemo } from 'react';
import { queryOptionsOf, read, readingOf } from './reads.js';

/** An empty or missing field matches all events. */
export interface PastFilter {
  readonly nodeId?: string;
  readonly service?: string;
  readonly zone?: string;
  /** As the API spells it: `DOWN,SUSPECT`. */
  readonly status?: string;
}

export interface Past {
  /** Undefined until they have been read. */
  readonly events: readonly ClusterEvent[] | undefined;
  readonly isAsking: boolean;
  /** True if older events exist. */
  readonly hasMore: boolean;
  /** Why the list ends although more happened; empty when it does not. */
  readonly missing: string;
  readonly more: () => void;
}

function pathOf(filter: PastFilter, limit: number): string {
  const query = new URLSearchParams({ format: 'json', limit: String(limit) });
  for (const [name, value] of Object.entries(filter)) if (value !== undefined && value !== '') query.set(name, value);
  return `/cluster/events?${query}`;
}

/** Changing `turn` reloads from the newest event. */
export function usePast(filter: PastFilter, limit: number, turn: number): Past {
  const path = pathOf(filter, limit);
  const options = { subject: 'the events', series: path };
  const result = useInfiniteQuery({
    ...queryOptionsOf(`${path} ${turn}`, options),
    // The first page starts above any possible log index.
    initialPageParam: Number.MAX_SAFE_INTEGER,
    queryFn: ({ pageParam, signal }) => read<PastEvents>(`${path}&before=${pageParam}`, signal, options),
    getNextPageParam: (page) => page?.nextBefore,
  });
  const { value, isAsking } = readingOf<InfiniteData<PastEvents | null>>(result);
  const events = useMemo(() => value?.pages.flatMap((page) => page?.events ?? []), [value]);
  const { nextBefore = null, missing } = value?.pages.at(-1) ?? {};
  return {
    events,
    isAsking,
    hasMore: nextBefore !== null,
    missing: missing ?? '',
    more: () => void result.fetchNextPage(),
  };
}
