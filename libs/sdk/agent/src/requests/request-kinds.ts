/** Classifies a request by its URL and headers. */
import type { IncomingMessage } from 'node:http';
import type { Exchange } from './exchange.js';

const PROBE_PATH = /^[^?]*\/(?:health(?:z|-?check)?|livez|readyz|liveness|readiness|metrics)(?:\/\w+)?\/?(?:\?|$)/;
const PROBE_AGENT = /^(?:kube-probe|ELB-HealthChecker|GoogleHC|Consul Health Check|Prometheus)/;
const WAITING_URL = /[/=-](?:(?:long)?poll(?:ing)?|watch|stream|sse)(?:[/?&]|$)|[?&](?:wait|watch|timeout)\w*=/i;
/** HTML, and React's server components. */
const PAGE_TYPE = /^text\/(?:html|x-component)/;
/** A phone needs some hundred milliseconds to send this much. */
const UPLOAD_BYTES = 256_000;

export const isProbe = ({ method, url = '', headers }: IncomingMessage): boolean =>
  (method === 'GET' || method === 'HEAD') && (PROBE_PATH.test(url) || PROBE_AGENT.test(headers['user-agent'] ?? ''));

/** Whether the request declares itself a long poll or a stream. */
export const isMeantToWait = (url: string, { accept = '', prefer = '' }: IncomingMessage['headers']): boolean =>
  WAITING_URL.test(url) || accept.includes('text/event-stream') || prefer.includes('wait');

/** The duration of an upload, a download or a long poll depends on what the client asks for. */
export const isTransferOrPoll = ({ url, request: { headers }, response }: Exchange): boolean =>
  isMeantToWait(url, headers) ||
  Number(headers['content-length']) >= UPLOAD_BYTES ||
  response.hasHeader('content-disposition');

/** The client has yet to send the rest of its body, or to read what was sent to it. */
export const waitsForClient = ({ request, response }: Exchange): boolean =>
  (request.method !== 'GET' && !request.complete && request.readableLength === 0) || response.writableNeedDrain;

/** An answer that is written piece by piece takes as long as there is data. A page that streams is awaited all the same. */
export const isExport = ({ response }: Exchange): boolean =>
  response.headersSent && !response.writableEnded && !PAGE_TYPE.test(String(response.getHeader('content-type')));
