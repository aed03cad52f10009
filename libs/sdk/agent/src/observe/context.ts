/**
 * Tracks the work to which the running code belongs. Tracking stays off before Node 24, where `AsyncLocalStorage` turns
 * on async hooks. Those slow down every promise, show up when a promise is printed, and can make a stack overflow fatal.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { type Routed, type RouteOf } from '@muster/counting';
import type { Method, Undo } from '../hooks/guards.js';
import type { Work } from './work.js';

const NODE_MAJOR_MIN = 24;
const WITH_ASYNC_HOOKS = /--no[-_]async[-_]context[-_]frame/;
const NO_ARGUMENTS: unknown[] = [];

let storage: AsyncLocalStorage<Work | undefined> | null = null;

export function followContext(): Undo {
  const flags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  if (parseInt(process.versions.node) >= NODE_MAJOR_MIN && !WITH_ASYNC_HOOKS.test(flags))
    storage = new AsyncLocalStorage();
  return () => void (storage = null);
}

export const hasContext = (): boolean => storage !== null;

/** Returns the running code's work unless that is over, because timers and sockets keep the context that made them. */
export function currentWork(): Work | undefined {
  const work = storage?.getStore();
  return work?.isOver === false ? work : undefined;
}

/** Returns the work that has started the running code, even if that work is over. */
export const startingWork = (): Work | undefined => storage?.getStore();

/** Sets the work for the rest of this turn of the event loop, and for all that it starts. Returns the previous work. */
export function enter(work: Work | undefined): Work | undefined {
  const before = storage?.getStore();
  if (before !== work) storage?.enterWith(work);
  return before;
}

/** Calls a function in the context of that work. It takes the arguments apart, which saves each call a closure. */
export function applyWithin(work: Work | undefined, run: Method, self: unknown, args: unknown[]): unknown {
  const before = enter(work);
  try {
    return run.apply(self, args);
  } finally {
    enter(before);
  }
}

export const within = <T>(work: Work | undefined, run: () => T): T =>
  applyWithin(work, run, undefined, NO_ARGUMENTS) as T;

/** Builds the function that looks up the route of some work. That function reports no route while contexts are off. */
export const routesBy =
  (nameOf: (work: Routed) => string | undefined): RouteOf =>
  (work) => {
    const route = work === undefined ? '' : nameOf(work);
    return route === undefined || !hasContext() ? {} : { route };
  };
