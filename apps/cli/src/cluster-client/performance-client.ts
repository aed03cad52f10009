import type { Performance } from '@muster/contracts';
import { getJson, type Token } from './http-json.js';

const ANSWER_MS_MAX = 3000;

/** Null if the cluster is older, or no coordinator answers. */
export async function readPerformance(
  url: string,
  token: Token,
  key: string,
  minutes: number,
): Promise<Performance | null> {
  const path = `/cluster/performance?key=${encodeURIComponent(key)}&minutes=${minutes}`;
  const answer = await getJson(url + path, ANSWER_MS_MAX, { token }).catch(() => null);
  const body = Object(answer?.body) as Performance;
  return Array.isArray(body.rows) ? body : null;
}
