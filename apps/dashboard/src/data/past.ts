/** Loads past events page by page, newest first. */
import type { ClusterEvent, PastEvents } from '@muster/contracts';
import { useCallback, useEffect, useRef, useState } from 'react';
import { ask, type Fault } from './requests.js';

/** An empty or missing field matches all events. */
export interface PastFilter {
  readonly nodeId?: string;
  readonly service?: string;
  readonly zone?: string;
  /** As the API spells it: `DOWN,SUSPECT`. */
  readonly status?: string;
}

export interface Past {
  readonly events: readonly ClusterEvent[];
  readonly fault: Fault | null;
  readonly isAsking: boolean;
  /** True if older events exist. */
  readonly hasMore: boolean;
  /** Why the list ends although more happened; empty when it does not. */
  readonly missing: string;
  readonly more: () => void;
}

export function pathOf(filter: PastFilter, limit: number, before: number | null): string {
  const query = new URLSearchParams({ format: 'json', limit: String(limit) });
  // The first page starts above any possible log index.
  query.set('before', String(before ?? Number.MAX_SAFE_INTEGER));
  for (const [name, value] of Object.entries(filter)) if (value !== undefined && value !== '') query.set(name, value);
  return `/cluster/events?${query}`;
}

interface Read {
  readonly events: readonly ClusterEvent[];
  readonly nextBefore: number | null;
  readonly missing: string | null;
}
const NOTHING: Read = { events: [], nextBefore: null, missing: null };

/** Changing `turn` reloads from the newest event. `filter` must be memoised. */
export function usePast(filter: PastFilter, limit: number, turn: number): Past {
  const [read, setRead] = useState(NOTHING);
  const [fault, setFault] = useState<Fault | null>(null);
  const [isAsking, setIsAsking] = useState(true);
  const controller = useRef<AbortController | null>(null);
  const get = useCallback(
    async (before: number | null): Promise<void> => {
      controller.current?.abort();
      const own = new AbortController();
      controller.current = own;
      setIsAsking(true);
      const answer = await ask<PastEvents>(pathOf(filter, limit, before), { signal: own.signal });
      if (own.signal.aborted) return;
      setIsAsking(false);
      setFault(answer.kind === 'fault' ? answer : null);
      if (answer.kind === 'fault') return;
      const { events, nextBefore, missing } = answer.value;
      setRead((known) => ({
        events: before === null ? events : [...known.events, ...events],
        nextBefore,
        missing,
      }));
    },
    [filter, limit],
  );
  useEffect(() => {
    void get(null);
    return () => controller.current?.abort();
  }, [get, turn]);
  const { nextBefore, events, missing } = read;
  const more = useCallback(() => void (nextBefore === null ? undefined : get(nextBefore)), [get, nextBefore]);
  return { events, fault, isAsking, hasMore: nextBefore !== null, missing: missing ?? '', more };
}
