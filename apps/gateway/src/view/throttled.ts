/**
 * Limits how often a listener goes through all members. Without it, a burst of changes costs the square of the
 * cluster's size. The first change is passed on at once, and those that follow closely are passed on together.
 */
import type { ViewListener } from './membership-view.js';

/** The pause is 50 ms at 10,000 members. Below 200 members there is none. */
const MEMBERS_PER_PAUSE_MS = 200;

export function throttled(listener: ViewListener): ViewListener {
  let isPausing = false;
  let due: Parameters<ViewListener> | null = null;
  const flush = (): void => {
    isPausing = false;
    if (due === null) return;
    const [members, brakes] = due;
    due = null;
    listener(members, brakes);
    isPausing = members.length >= MEMBERS_PER_PAUSE_MS;
    if (isPausing) setTimeout(flush, members.length / MEMBERS_PER_PAUSE_MS).unref();
  };
  return (...view) => {
    due = view;
    if (!isPausing) flush();
  };
}
