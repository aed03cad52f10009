/** Data hooks for components. Each triggers a render only when its part of the data changes. */
import type { Brake } from '@muster/contracts';
import { useCallback, useEffect, useState, useSyncExternalStore } from 'react';
import type { Link } from '../live/link.js';
import { nowUnixMs, onTick } from './clock.js';
import { ask, type Fault } from './requests.js';
import { type LiveChange, type Member, store } from './store.js';

const onState = (listener: () => void): (() => void) => store.listen('state', listener);
const onScores = (listener: () => void): (() => void) => store.listen('scores', listener);
const onLink = (listener: () => void): (() => void) => store.listen('link', listener);

/** All members sorted by name. Updates when one joins, leaves or changes state, so scores may be stale. */
export const useMembers = (): readonly Member[] => useSyncExternalStore(onState, () => store.members);

/** Like `useMembers`, but also updates with the scores, about once a second. */
export const useScoredMembers = (): readonly Member[] => useSyncExternalStore(onScores, () => store.scored);

/** Undefined if no member has that name, or if no snapshot has arrived yet; see `useIsKnown`. */
export function useMember(nodeId: string): Member | undefined {
  const subscribe = useCallback((listener: () => void) => store.listen(`member/${nodeId}`, listener), [nodeId]);
  return useSyncExternalStore(subscribe, () => store.view.members.get(nodeId));
}

/** False until the first snapshot arrives. */
export const useIsKnown = (): boolean => useSyncExternalStore(onState, () => store.view.isKnown);

export const useHasQuorum = (): boolean => useSyncExternalStore(onState, () => store.view.quorum.hasQuorum);
export const useClusterName = (): string => useSyncExternalStore(onState, () => store.view.cluster);
/** True where whoever reaches a coordinator can change members. */
export const useIsExposed = (): boolean => useSyncExternalStore(onState, () => store.view.isExposed);
export const useBrakes = (): readonly Brake[] => useSyncExternalStore(onState, () => store.view.brakes);
export const useLink = (): Link => useSyncExternalStore(onLink, () => store.link);

/** Changes since the page was opened, newest first. */
export const useLiveChanges = (): readonly LiveChange[] => useSyncExternalStore(onState, () => store.changes);

/** Calls `compute` each second with the time in milliseconds, and renders only if the result changes. */
export const useEachSecond = <T extends string | number | boolean>(compute: (nowUnixMs: number) => T): T =>
  useSyncExternalStore(onTick, () => compute(nowUnixMs()));

export interface Answer<T> {
  /** The last successful result. It is kept during a refresh and after a failed one. */
  readonly value: T | undefined;
  readonly fault: Fault | null;
  readonly isAsking: boolean;
  readonly again: () => void;
}

/** Fetches a gateway path; a null path fetches nothing. With `everyMs`, polls while the page is visible. */
export function useAnswer<T>(path: string | null, everyMs = 0): Answer<T> {
  const [found, setFound] = useState<{ path: string | null; value?: T; fault: Fault | null }>({ path, fault: null });
  const [turn, setTurn] = useState(0);
  const [isAsking, setIsAsking] = useState(path !== null);
  useEffect(() => {
    if (path === null) return undefined;
    const controller = new AbortController();
    setIsAsking(true);
    void ask<T>(path, { signal: controller.signal }).then((answer) => {
      if (controller.signal.aborted) return;
      setIsAsking(false);
      setFound((before) =>
        answer.kind === 'ok'
          ? { path, value: answer.value, fault: null }
          : { ...(before.path === path ? before : {}), path, fault: answer },
      );
    });
    return () => controller.abort();
  }, [path, turn]);
  const again = useCallback(() => setTurn((before) => before + 1), []);
  useEffect(() => {
    // A new request would abort the one under way: an answer that takes longer than `everyMs` would never be shown.
    if (everyMs === 0 || isAsking) return undefined;
    const timer = setInterval(() => document.hidden || again(), everyMs);
    return () => clearInterval(timer);
  }, [everyMs, again, isAsking]);
  return { value: found.path === path ? found.value : undefined, fault: found.fault, isAsking, again };
}

/** The gateway's time in milliseconds, rounded down to a whole second. */
export const useNow = (): number => useEachSecond((unixMs) => Math.floor(unixMs / 1000) * 1000);
