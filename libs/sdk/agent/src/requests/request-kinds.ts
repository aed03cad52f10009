/** Classifies a request by its URL and headers. */
import type { IncomingMessage } from 'node:http';
import { pathOf } from '@muster/base';

const PROBE_PATH = /^[^?]*\/(?:health(?:z|-?check)?|livez|readyz|liveness|readiness|metrics)(?:\/\w+)?\/?(?:\?|$)/;
const PROBE_AGENT = /^(?:kube-probe|ELB-HealthChecker|GoogleHC|Consul Health Check|Prometheus)/;
const WAITING_URL = /[/=-](?:(?:long)?poll(?:ing)?|watch|stream|sse)(?:[/?&]|$)|[?&](?:wait|watch|timeout)\w*=/i;
const PLAIN_START = /^(?:\/(?:api|v\d{1,2})(?=\/)){0,2}(?:\/[a-z_-]{1,24}(?=\/|$))?/;

export const isProbe = ({ method, url = '', headers }: IncomingMessage): boolean =>
  (method === 'GET' || method === 'HEAD') && (PROBE_PATH.test(url) || PROBE_AGENT.test(headers['user-agent'] ?? ''));

/** Whether the request declares itself a long poll or a stream. */
export const isMeantToWait = (url: string, { accept = '', prefer = '' }: IncomingMessage['headers']): boolean =>
  WAITING_URL.test(url) || accept.includes('text/event-stream') || prefer.includes('wait');

/** For a request without a known pattern: `/api/users/*`. The rest of a path may hold ids and names. */
export function guessedPattern(url: string): string {
  const path = pathOf(url);
  const start = PLAIN_START.exec(path)?.[0] ?? '';
  return path.length <= start.length + 1 ? path : `${start}/*`;
}
