/** Rechecks the credential of a long response periodically, so that a stream ends when access is revoked. */
import type { Writable } from 'node:stream';

const CHECK_EVERY_MS = 2000;

/** If `isAllowed` rejects, the response goes on: an outage of the session store signs nobody out. */
export function whileAllowed(
  response: Writable,
  isAllowed: () => Promise<boolean>,
  everyMs = CHECK_EVERY_MS,
  end: () => void = () => response.destroy(),
): void {
  if (response.destroyed) return;
  const check = async (): Promise<void> => {
    if (!(await isAllowed().catch(() => true))) end();
    else if (!response.destroyed) timer.refresh();
  };
  const timer = setTimeout(() => void check(), everyMs).unref();
  response.once('close', () => clearTimeout(timer));
}
