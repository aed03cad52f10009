/**
 * The work to which the running code belongs. Before Node 24, `AsyncLocalStorage` turns on async hooks: they slow every
 * promise, show when one is printed, and can make a stack overflow fatal. So it stays off there.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Undo } from '../hooks/guards.js';
import type { Routed, RouteOf } from './routed.js';
import type { Work } from './work.js';

const NODE_MAJOR_MIN = 24;
const WITH_ASYNC_HOOKS = /--no[-_]async[-_]context[-_]frame/;

let storage: AsyncLocalStorage<Work | undefined> | null = null;

export function followContext(): Undo {
  const flags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  if (parseInt(process.versions.node) >= NODE_MAJOR_MIN && !WITH_ASYNC_HOOKS.test(flags))
    storage = new AsyncLocalStorage();
  return () => void (storage = null);
}

export const hasContext = (): boolean => storage !== null;

/** Timers and sockets keep the context in which they were made, so work that is over does not count. */
export function currentWork(): Work | undefined {
  const work = storage?.getStore();
  return work?.isOver === false ? work : undefined;
}

/** The work that has started the running code, also if that work is over. */
export const startingWork = (): Work | undefined => storage?.getStore();

/** For the rest of this turn of the event loop, and all that it starts. Returns the work before. */
export function enter(work: Work | undefined): Work | undefined {
  const before = storage?.getStore();
  if (before !== work) storage?.enterWith(work);
  return before;
}

export function within<T>(work: Work | undefined, run: () => T): T {
  const before = enter(work);
  try {
    return run();
  } finally {
    enter(before);
  }
}

/** Builds the function that looks up the route of some work. That function reports no route while contexts are off. */
export const routesBy =
  (nameOf: (work: Routed) => string | undefined): RouteOf =>
  (work) => {
    const route = work === undefined ? '' : nameOf(work);
    return route === undefined || !hasContext() ? {} : { route };
  };
