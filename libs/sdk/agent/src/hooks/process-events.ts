/**
 * Events of `process`. Programs count, list and remove its listeners, so the preload adds none and wraps `emit`.
 * An agent that the application makes uses listeners: a library that was loaded earlier may replace `emit` at any time.
 */
import type { EventEmitter } from 'node:events';
import { isOwn } from '@muster/net';
import { safely, type Undo, wrap } from './guards.js';

type Observer = (...args: never[]) => void;

// A string, because another wrapper of `emit` may treat the name as text.
const PROBE = 'muster:probe';
const emitter: EventEmitter = process;
const observers = new Set<{ readonly event: string; readonly take: (...args: unknown[]) => void }>();
let hasWrapped = false;
let probeCount = 0;

export function wrapProcessEmit(): void {
  hasWrapped = true;
  wrap(
    process,
    'emit',
    (emit) =>
      function (...args) {
        const [name, ...values] = args;
        if (name === PROBE) {
          probeCount += 1;
          return false;
        }
        if (name === 'worker' && isOwn(Object(values[0]) as object)) return false;
        for (const { event, take } of observers) if (event === name) take(...values);
        return emit.apply(this, args);
      },
  );
}

/** Whether `process.emit` still reaches our wrapper. */
export function isEmitWrapped(): boolean {
  const before = probeCount;
  if (hasWrapped) safely(() => emitter.emit(PROBE));
  return probeCount > before;
}

/** An error of `observer` does not reach the application. */
export function onProcess(event: string, observer: Observer): Undo {
  const take = (...args: unknown[]): void => safely(() => observer(...(args as never[])));
  const entry = { event, take };
  if (isEmitWrapped()) observers.add(entry);
  else emitter.on(event, take);
  return () => void (observers.delete(entry) || emitter.off(event, take));
}
