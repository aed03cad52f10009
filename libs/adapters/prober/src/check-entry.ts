/** Calls this coordinator through the entry point of some agents, to see whether their heartbeats would get through. */
import { VIA_PATH } from '@muster/contracts';
import { askLiveness } from './probe-http.js';
import type { Reach } from './reach.js';

const TIME_LIMIT_MS = 2000;

/** `url` comes from a heartbeat, so `reach` must allow it, and the request carries no credential. Never rejects. */
export async function checkEntry(
  url: string,
  own: { readonly nodeId: string; readonly incarnation: number },
  reach: Reach,
): Promise<boolean> {
  if (!/^https?:\/\//.test(url) || !URL.canParse(url) || !reach.allows(url)) return false;
  const live = new URL(`.${VIA_PATH}/${own.nodeId}/health/live`, url);
  const attempt = { target: own, signal: AbortSignal.timeout(TIME_LIMIT_MS), lookup: reach.lookupFor(url) };
  return (await askLiveness(live, attempt))?.result === 'answered';
}
