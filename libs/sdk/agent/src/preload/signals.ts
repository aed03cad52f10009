/**
 * Learns of a signal that asks the process to stop, and then lets it take effect. It adds no listener, because programs
 * decide by the number of listeners whether to end.
 *
 * Node catches a signal from the event `newListener` on, and passes it to the `process.emit` of that moment. It stops at
 * a `removeListener` that leaves no listener (`lib/internal/process/signal.js`).
 */
import type { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { before, safely, type Undo } from '../hooks/guards.js';
import { isEmitWrapped, onProcess, wrapProcessEmit } from '../hooks/process-events.js';

export interface SignalObserver {
  /** The application handles a request to stop. */
  readonly onStopping: () => void;
  /** The process gets a request to stop, and goes on. */
  readonly onIgnored: () => void;
  /** The process ends when this returns. */
  readonly onFatal: () => void;
}

/** On Windows, `process.kill` ends a process with another exit code than Ctrl-C does. */
const SIGNALS = process.platform === 'win32' ? [] : (['SIGTERM', 'SIGINT', 'SIGUSR2'] as const);
const emitter: EventEmitter = process;
const nothing = (): void => undefined;
// tsx hides its own listener from `listeners`.
const isHandled = (signal: string): boolean => emitter.rawListeners(signal).length > 0;

/** Call it before the application runs. Listeners of earlier preloads are added again, so that Node uses our `emit`. */
export function prepareSignals(): void {
  wrapProcessEmit();
  for (const signal of SIGNALS.filter(isHandled)) {
    const listeners = emitter.rawListeners(signal);
    emitter.removeAllListeners(signal);
    for (const listener of listeners) emitter.on(signal, listener as () => void);
  }
}

export function observeSignals({ onStopping, onIgnored, onFatal }: SignalObserver): Undo[] {
  if (!isEmitWrapped()) return [];
  // The kernel ends the first process of a container by none of these signals.
  const isFirst = process.pid === 1;
  return SIGNALS.flatMap((signal) => {
    // nodemon restarts with SIGUSR2. Unless it ends the process, it is not a request to stop.
    if (signal === 'SIGUSR2') return isFirst ? [] : [catchUnhandled(signal, onFatal)];
    return [
      onProcess(signal, () => isHandled(signal) && onStopping()),
      catchUnhandled(signal, isFirst ? onIgnored : onFatal),
    ];
  });
}

/** Calls `onUnhandled` once, and then leaves the signal to the kernel. */
function catchUnhandled(signal: NodeJS.Signals, onUnhandled: () => void): Undo {
  const startCatching = (): void => {
    if (hooks.length > 0 && !isHandled(signal) && isEmitWrapped()) emitter.emit('newListener', signal, nothing);
  };
  const undo = (): void => {
    for (const unhook of hooks.splice(0)) unhook();
    if (!isHandled(signal)) emitter.on(signal, nothing).off(signal, nothing);
  };
  // The signal is caught until the leave is sent: a terminal and npm each send it.
  const end = (): void => {
    if (hooks.length === 0) return;
    safely(onUnhandled);
    // Node's own handler, which is gone once a signal was caught, resets the terminal.
    safely(() => isatty(0) && process.stdin.isRaw && process.stdin.setRawMode(false));
    undo();
  };
  const hooks: Undo[] = [
    onProcess(signal, (_, number: unknown) => {
      // `process.emit('SIGTERM')` has no number, and ends no process.
      if (number === undefined || isHandled(signal)) return;
      end();
      process.kill(process.pid, signal);
    }),
    onProcess('removeListener', (name: unknown) => {
      if (name === signal) queueMicrotask(() => safely(startCatching));
      // After `process.removeAllListeners()`, Node could no longer stop catching it.
      else if (name === 'newListener' && emitter.listenerCount(name) === 0) undo();
    }),
    // NestJS and others raise the signal again after their shutdown, and no code may run after that.
    before(process, 'kill', (_, [pid, sent = 'SIGTERM']) => {
      const isToSelf = pid === 0 || Number(pid) === process.pid;
      if (isToSelf && (sent === signal || sent === constants.signals[signal]) && !isHandled(signal)) end();
    }),
  ];
  startCatching();
  return undo;
}
