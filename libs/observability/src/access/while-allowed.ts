/** Rechecks the credential of a long response periodically, so that a stream ends when access is revoked. */
import type { ServerResponse } from 'node:http';

const CHECK_EVERY_MS = 2000;

/** If `isAllowed` rejects, the response goes on: an outage of the session store signs nobody out. */
export function whileAllowed(
  response: ServerResponse,
  isAllowed: () => Promise<boolean>,
  everyMs = CHECK_EVERY_MS,
): void {
  if (response.destroyed) return;
  const check = async (): Promise<void> => {
    if (!(await isAllowed().catch(() => true))) response.destroy();
    else if (!response.destroyed) timer.refresh();
  };
  const timer = setTimeout(() => void check(), everyMs).unref();
  response.once('close', () => clearTimeout(timer));
}
