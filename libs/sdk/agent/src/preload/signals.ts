/**
 * Learns that a signal ends the process, and then lets it end by that signal. The listener steps aside while those of
 * the application run, because libraries such as signal-exit act only if they are the last one.
 */
import { constants } from 'node:os';
import { before, safely, type Undo } from '../hooks/guards.js';

export interface SignalObserver {
  /** The application handles a request to stop. */
  readonly onStopping: () => void;
  /** The process ends when this returns. */
  readonly onFatal: () => void;
}

export function observeSignals(observer: SignalObserver): Undo[] {
  // On Windows, `process.kill` ends a process with another exit code than Ctrl-C does.
  if (process.platform === 'win32') return [];
  return [
    observe('SIGTERM', observer),
    observe('SIGINT', observer),
    // nodemon restarts with this signal. If the application handles it, it is not a request to stop.
    observe('SIGUSR2', { ...observer, onStopping: () => undefined }),
  ];
}

function observe(signal: NodeJS.Signals, { onStopping, onFatal }: SignalObserver): Undo {
  let isOver = false;
  /** A `once` listener before ours is gone when ours runs. */
  let wasJustHandled = false;
  // tsx hides its own listener from `listeners`.
  const isHandled = (): boolean => process.rawListeners(signal).some((one) => one !== listener);
  const onRemoved = (name: unknown, removed: unknown): void => {
    if (name !== signal || removed === listener) return;
    wasJustHandled = true;
    queueMicrotask(() => (wasJustHandled = false));
  };
  // The listener stays until the leave is sent: a terminal and npm each send the signal.
  const end = (): void => {
    if (!isOver) safely(onFatal);
    undo();
  };
  function listener(name: unknown, number?: unknown): void {
    // `process.emit('SIGTERM')` has no number, and ends no process.
    if (number !== undefined && !isHandled() && !wasJustHandled) {
      end();
      return void process.kill(process.pid, name as string);
    }
    if (isHandled() || wasJustHandled) safely(onStopping);
    process.off(signal, listener);
    queueMicrotask(() => isOver || process.prependListener(signal, listener));
  }
  // NestJS and others raise the signal again after their shutdown.
  const unwrap = before(process, 'kill', (_, [pid, sent = 'SIGTERM']) => {
    if (pid === process.pid && (sent === signal || sent === constants.signals[signal]) && !isHandled()) end();
  });
  function undo(): void {
    isOver = true;
    process.off(signal, listener).off('removeListener', onRemoved);
    unwrap();
  }
  process.prependListener(signal, listener).on('removeListener', onRemoved);
  return undo;
}
