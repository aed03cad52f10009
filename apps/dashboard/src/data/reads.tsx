/**
 * The one way in which the page reads from its gateway, on TanStack Query. A view gets a value or undefined. It does
 * not handle loading, failure or age: `parts/notices.tsx` shows them for every read that names its subject.
 */
import {
  type Query,
  QueryClient,
  QueryClientProvider,
  useQuery,
  useQueryClient,
  type UseQueryResult,
} from '@tanstack/react-query';
import { type ReactNode, useCallback, useState, useSyncExternalStore } from 'react';
import { nowUnixMs } from './clock.js';
import { ask, type Fault } from './requests.js';
import { learnSession } from './session.js';

declare module '@tanstack/react-query' {
  interface Register {
    defaultError: Fault;
    queryMeta: { readonly subject: string | null };
  }
}

export interface ReadOptions {
  /** What is read, such as `the problems`. Null for a read that only decides whether something is offered. */
  readonly subject: string | null;
  /** Repeats the read while the page is visible. Milliseconds. Default: never. */
  readonly everyMs?: number;
  /** Status codes which mean that there is no such thing, as in a cluster without coordinators. */
  readonly absentAt?: readonly number[];
  /** The last value of this series stays while that of another path loads, such as another range of the same chart. */
  readonly series?: string;
}

export interface Reading<T> {
  /** The last successful result. It is kept during a refresh and after a failed one. */
  readonly value: T | undefined;
  /** The gateway has answered with one of `absentAt`. */
  readonly isAbsent: boolean;
  readonly fault: Fault | null;
  readonly isAsking: boolean;
  readonly again: () => void;
}

/** The pause before a retry doubles up to the read's interval, so that a struggling server gets no more than usual. */
const RETRY_MS = { min: 2000, max: 15_000 };
/** A repeated read fails after this time, or after its interval, so that a hanging one cannot hide that data is old. */
const POLL_MS_MAX = 10_000;

/** Holds everything that has been read. Mounting it anew forgets all of that. */
export function Reads({ children }: { readonly children: ReactNode }): ReactNode {
  // The gateway may be on this machine, so the browser's opinion on being online does not count.
  const always = { networkMode: 'always', gcTime: 0 } as const;
  const [client] = useState(() => new QueryClient({ defaultOptions: { queries: always, mutations: always } }));
  return <QueryClientProvider client={client}>{children}</QueryClientProvider>;
}

/** Resolves with null if the thing is absent, and rejects with a `Fault`. */
export async function read<T>(path: string, signal: AbortSignal, options: ReadOptions): Promise<T | null> {
  const { everyMs, absentAt = [] } = options;
  const answer = await ask<T>(path, { signal }, everyMs && Math.max(everyMs, POLL_MS_MAX));
  if (answer.kind === 'ok') return answer.value;
  if (answer.statusCode === 401) void learnSession();
  return absentAt.includes(answer.statusCode) ? null : Promise.reject(answer);
}

/** A read is retried until it succeeds, unless the gateway has refused it and nothing repeats it. */
export const queryOptionsOf = (path: string | null, { subject, everyMs = 0, series }: ReadOptions) => ({
  queryKey: [series ?? path, path],
  enabled: path !== null,
  meta: { subject },
  refetchInterval: everyMs,
  refetchOnWindowFocus: everyMs > 0,
  refetchOnReconnect: false,
  retry: (_: number, { statusCode }: Fault) => everyMs > 0 || statusCode === 0 || statusCode >= 500,
  retryDelay: (failureCount: number) =>
    Math.min(subject === null ? RETRY_MS.max : RETRY_MS.min * 2 ** failureCount, everyMs || RETRY_MS.max, RETRY_MS.max),
  placeholderData: <T,>(last: T | undefined, of: { readonly queryKey: readonly unknown[] } | undefined) =>
    path !== null && of?.queryKey[0] === series ? last : undefined,
});

type Result<T> = Pick<UseQueryResult<T | null>, 'data' | 'failureReason' | 'isPlaceholderData' | 'isFetching'>;

export function readingOf<T>(result: Result<T> & { readonly refetch: () => unknown }): Reading<T> {
  const { data, failureReason: fault, isPlaceholderData, isFetching, refetch } = result;
  return {
    value: isPlaceholderData && fault !== null ? undefined : (data ?? undefined),
    isAbsent: data === null,
    fault,
    isAsking: isFetching && fault === null,
    again: () => void refetch(),
  };
}

/** Reads a path of the gateway; a null path reads nothing. Components that read the same path share one request. */
export const useRead = <T,>(path: string | null, options: ReadOptions): Reading<T> =>
  readingOf<T>(
    useQuery<T | null>({
      ...queryOptionsOf(path, options),
      queryFn: ({ signal }) => read<T>(path ?? '', signal, options),
    }),
  );

/** A read that is loading, or whose last attempt has failed. */
export interface Gap {
  readonly subject: string;
  /** Null while it loads. */
  readonly fault: Fault | null;
  /** When the value that is still shown was read, by the gateway's clock. Null if there is none. */
  readonly readAtUnixMs: number | null;
}

function gapsOf(query: Query): Gap[] {
  const { data, dataUpdatedAt, fetchFailureReason: fault } = query.state;
  const subject = query.meta?.subject ?? null;
  if (subject === null || !query.isActive() || (data !== undefined && fault === null)) return [];
  const skewMs = Math.round((nowUnixMs() - Date.now()) / 1000) * 1000;
  return [{ subject, fault, readAtUnixMs: data === undefined || data === null ? null : dataUpdatedAt + skewMs }];
}

/** What the mounted views lack. */
export function useGaps(): Gap[] {
  const cache = useQueryClient().getQueryCache();
  // The cache also changes while a view renders, when no other component may be updated.
  const subscribe = useCallback((listener: () => void) => cache.subscribe(() => queueMicrotask(listener)), [cache]);
  return JSON.parse(useSyncExternalStore(subscribe, () => JSON.stringify(cache.getAll().flatMap(gapsOf)))) as Gap[];
}
