/** Classifies a request by its URL and headers. */
import type { IncomingMessage } from 'node:http';

const PROBE_PATH = /^[^?]*\/(?:health(?:z|-?check)?|livez|readyz|liveness|readiness|metrics)(?:\/\w+)?\/?(?:\?|$)/;
const PROBE_AGENT = /^(?:kube-probe|ELB-HealthChecker|GoogleHC|Consul Health Check|Prometheus)/;
const WAITING_URL = /[/=-](?:(?:long)?poll(?:ing)?|watch|stream|sse)(?:[/?&]|$)|[?&](?:wait|watch|timeout)\w*=/i;

export const isProbe = ({ method, url = '', headers }: IncomingMessage): boolean =>
  (method === 'GET' || method === 'HEAD') && (PROBE_PATH.test(url) || PROBE_AGENT.test(headers['user-agent'] ?? ''));

/** Whether the request declares itself a long poll or a stream. */
export const isMeantToWait = (url: string, { accept = '', prefer = '' }: IncomingMessage['headers']): boolean =>
  WAITING_URL.test(url) || accept.includes('text/event-stream') || prefer.includes('wait');
