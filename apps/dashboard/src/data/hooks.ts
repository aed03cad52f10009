/** Hooks for the live view and the clock. Each triggers a render only when its part changes. */
import type { Brake } from '@muster/contracts';
import { takersOf } from '@muster/membership';
import { useCallback, useMemo, useSyncExternalStore } from 'react';
import type { Link } from '../live/link.js';
import { nowUnixMs, onTick } from './clock.js';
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

/** False until the first snapshot arrives, too. */
export const useLacksQuorum = (): boolean =>
  useSyncExternalStore(onState, () => store.view.isKnown && !store.view.quorum.hasQuorum);
export const useClusterName = (): string => useSyncExternalStore(onState, () => store.view.cluster);
/** True where whoever reaches a coordinator can change members. */
export const useIsExposed = (): boolean => useSyncExternalStore(onState, () => store.view.isExposed);
export const useBrakes = (): readonly Brake[] => useSyncExternalStore(onState, () => store.view.brakes);
export const useLink = (): Link => useSyncExternalStore(onLink, () => store.link);

/** The node ids of the members that take requests. */
export function useTakers(): ReadonlySet<string> {
  const [members, brakes] = [useMembers(), useBrakes()];
  return useMemo(() => new Set(takersOf(members, brakes).map(({ nodeId }) => nodeId)), [members, brakes]);
}

/** Changes since the page was opened, newest first. */
export const useLiveChanges = (): readonly LiveChange[] => useSyncExternalStore(onState, () => store.changes);

/** Calls `compute` each second with the time in milliseconds, and renders only if the result changes. */
export const useEachSecond = <T extends string | number | boolean>(compute: (nowUnixMs: number) => T): T =>
  useSyncExternalStore(onTick, () => compute(nowUnixMs()));

/** The gateway's time in milliseconds, rounded down to a whole second. */
export const useNow = (): number => useEachSecond((unixMs) => Math.floor(unixMs / 1000) * 1000);
