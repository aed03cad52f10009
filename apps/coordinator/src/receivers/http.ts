/** One request to a receiver. Its URL is a secret, so no result or error contains it. */
import { exchange, ProxyError, proxyOf, tlsFault } from '@muster/net';
import { pingFault, type Reply } from '@muster/problems';

const ANSWER_BYTES_MAX = 4 * 1024 * 1024;
/** A proxy has passed the request on, and has got no usable answer. */
const LOST_BEHIND_PROXY = [502, 504];

/** POST with a body; without one, the GET that pings a dead man's switch. Never rejects. */
export async function call(
  url: string,
  timeoutMs: number,
  body = '',
  more: Readonly<Record<string, string>> = {},
): Promise<Reply> {
  const headers = { 'user-agent': 'muster', ...(body === '' ? {} : { 'content-type': 'application/json' }), ...more };
  // Errors mention the proxy, because it may be the proxy that fails and not the receiver.
  let through = '';
  let isConnected = false;
  try {
    const method = body === '' ? 'GET' : 'POST';
    const proxy = proxyOf(new URL(url));
    if (proxy !== null) through = `through the proxy in ${proxy.variable}`;
    const onConnected = (): void => void (isConnected = true);
    const answer = await exchange(url, {
      method,
      headers,
      body,
      timeoutMs,
      proxy,
      onConnected,
      bytesMax: ANSWER_BYTES_MAX,
    });
    const why = method === 'GET' ? pingFault(answer.text) : null;
    if (why !== null) return { status: null, why };
    // Error pages often quote the address, so only a code such as Slack's `channel_not_found` is kept.
    const word = /^[a-z_]{1,40}$/.test(answer.text) && !url.includes(answer.text) ? answer.text : through;
    const { status } = answer;
    const mayHaveArrived = LOST_BEHIND_PROXY.includes(status);
    return { status, retryAfterMs: retryAfterMs(answer.headers['retry-after']), word, mayHaveArrived };
  } catch (error) {
    const ofProxy = [error, (error as Error).cause].find((one) => one instanceof ProxyError);
    const why = ofProxy?.message ?? whyFailed(error as Error) + (through && ` (${through})`);
    return { status: null, why, mayHaveArrived: isConnected };
  }
}

function retryAfterMs(header: string | undefined): number | null {
  const ms = /^\d+(\.\d+)?$/.test(header ?? '') ? Number(header) * 1000 : Date.parse(header ?? '') - Date.now();
  return Number.isNaN(ms) ? null : ms;
}

const FAULTS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'it refuses connections',
  ECONNRESET: 'it closed the connection without an answer',
  ENOTFOUND: 'its host name is unknown',
  EAI_AGAIN: 'its host name could not be looked up',
  EHOSTUNREACH: 'its host cannot be reached',
  ENETUNREACH: 'its host cannot be reached',
  EPROTO: 'TLS failed: if it speaks plain HTTP, write http://',
  ERR_TLS_CERT_ALTNAME_INVALID: 'its certificate is for another name',
};

/** The system's messages name the host, so only their codes are used. The limits of `exchange` have no code. */
export function whyFailed({ cause, message }: Pick<Error, 'cause' | 'message'>): string {
  const { code } = (cause ?? {}) as { readonly code?: unknown };
  if (typeof code !== 'string') return /^(no answer|its answer)/.test(message) ? message : 'the request failed';
  return FAULTS[code] ?? `${tlsFault(cause) === null ? 'the request' : 'TLS'} failed (${code})`;
}
