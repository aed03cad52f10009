/** Fetches bearer tokens with the client credentials grant (RFC 6749, 4.4), and caches each while it is valid. */
import { publicUrl } from '@muster/contracts';
import { egressFetch } from '@muster/net';

export interface TokenClientOptions {
  readonly url: string;
  readonly clientId: string;
  readonly clientSecret: () => string;
  readonly scope?: string | undefined;
}

const ANSWER_WITHIN_MS = 5000;
/** Renew a token with a fifth of its lifetime left: brokers end sessions when it expires. */
const USED_SHARE = 0.8;
const LIFE_S_DEFAULT = 300;

export function tokenClient(options: TokenClientOptions): () => Promise<string> {
  let current: { readonly token: Promise<string>; untilMs: number } | null = null;
  return () => {
    if (current !== null && performance.now() < current.untilMs) return current.token;
    const requestedAtMs = performance.now();
    const next = { token: Promise.resolve(''), untilMs: requestedAtMs + ANSWER_WITHIN_MS };
    next.token = ask(options).then(
      ({ token, lifeS }) => {
        next.untilMs = requestedAtMs + lifeS * 1000 * USED_SHARE;
        return token;
      },
      (error: unknown) => {
        if (current === next) current = null;
        throw error;
      },
    );
    current = next;
    return next.token;
  };
}

async function ask(options: TokenClientOptions): Promise<{ readonly token: string; readonly lifeS: number }> {
  const { url, clientId, clientSecret, scope } = options;
  const credentials = Buffer.from(`${encodeURIComponent(clientId)}:${encodeURIComponent(clientSecret())}`);
  const body = new URLSearchParams({ grant_type: 'client_credentials', ...(scope === undefined ? {} : { scope }) });
  const failed = (why: string, cause?: unknown): Error =>
    new Error(`no token for Kafka from ${publicUrl(url)}: ${why}`, { cause });
  let response: Response;
  try {
    response = await egressFetch(url, {
      method: 'POST',
      headers: { authorization: `Basic ${credentials.toString('base64')}`, accept: 'application/json' },
      body,
      signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
    });
  } catch (error) {
    const { message, cause } = error as Error;
    throw failed((cause as Error | undefined)?.message || message, error);
  }
  const text = await response.text();
  if (!response.ok) throw failed(`${response.status} ${text.slice(0, 200)}`);
  const { access_token: token, expires_in: lifeS } = readAnswer(text) ?? {};
  if (typeof token !== 'string' || token === '') throw failed('its answer has no access_token');
  return { token, lifeS: typeof lifeS === 'number' && lifeS > 0 ? lifeS : LIFE_S_DEFAULT };
}

function readAnswer(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const answer: unknown = JSON.parse(text);
    return typeof answer === 'object' ? (answer as Readonly<Record<string, unknown>>) : null;
  } catch {
    return null;
  }
}
