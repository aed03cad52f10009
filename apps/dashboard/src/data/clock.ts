/** The gateway's wall clock, and a tick each second for components that show ages. */

const SKEW_MS_MIN = 5000;
let skewMs = 0;
const listeners = new Set<() => void>();
let timer: ReturnType<typeof setInterval> | undefined;

/** Milliseconds since 1970 by the gateway's clock, so that a wrong local clock does not distort ages. */
export const nowUnixMs = (): number => Date.now() + skewMs;

/** Estimates the clock skew from a response's `Date` header, which is accurate to a second. */
export function recordServerDate(date: string | null): void {
  const difference = date === null ? 0 : Date.parse(date) - Date.now();
  skewMs = Math.abs(difference) < SKEW_MS_MIN || Number.isNaN(difference) ? 0 : difference;
}

/** Calls the listener every second while the page is visible. */
export function onTick(listener: () => void): () => void {
  listeners.add(listener);
  timer ??= setInterval(() => {
    if (!document.hidden) for (const one of listeners) one();
  }, 1000);
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    clearInterval(timer);
    timer = undefined;
  };
}
