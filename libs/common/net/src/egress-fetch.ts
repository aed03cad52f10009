/** `fetch` for identity providers, which lie outside the cluster: it takes the proxy of the environment. */
import { exchange } from './exchange.js';
import { proxyOf } from './proxy-of.js';

export interface EgressInit {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | URLSearchParams | undefined;
  readonly signal: AbortSignal;
  /** Default: follow, as far as a redirect keeps the method (307 and 308). */
  readonly redirect?: 'manual';
}

const ANSWER_BYTES_MAX = 4 * 1024 * 1024;
const REDIRECTS_MAX = 5;
const WITHOUT_BODY = new Set([204, 205, 304]);

/** The answer is buffered text. As with `fetch`, a failure is a `TypeError` whose cause says why. */
export async function egressFetch(address: string, init: EgressInit): Promise<Response> {
  try {
    return await follow(new URL(address), init, REDIRECTS_MAX);
  } catch (error) {
    // Pass on the underlying cause, because the advice that `exchange` adds is about the cluster's certificates.
    throw new TypeError('fetch failed', { cause: (error as Error).cause ?? error });
  }
}

async function follow(url: URL, init: EgressInit, redirectsLeft: number): Promise<Response> {
  const { method, body = '', signal } = init;
  const form: Record<string, string> =
    typeof body === 'string' ? {} : { 'content-type': 'application/x-www-form-urlencoded;charset=UTF-8' };
  const { status, headers, text } = await exchange(url, {
    method,
    headers: { 'user-agent': 'muster', ...form, ...init.headers },
    body: body.toString(),
    signal,
    proxy: proxyOf(url),
    bytesMax: ANSWER_BYTES_MAX,
  });
  const isFollowed = (status === 307 || status === 308) && init.redirect !== 'manual' && redirectsLeft > 0;
  if (isFollowed && headers.location !== undefined) {
    const next = new URL(headers.location, url);
    const { authorization: _, ...others } = init.headers;
    return follow(next, next.origin === url.origin ? init : { ...init, headers: others }, redirectsLeft - 1);
  }
  return new Response(WITHOUT_BODY.has(status) ? null : text, {
    status,
    headers: Object.entries(headers).map(([name, value]): [string, string] => [name, String(value)]),
  });
}
