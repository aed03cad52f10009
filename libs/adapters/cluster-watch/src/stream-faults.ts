/** Why an address gives no watch stream, with advice where there is any. */
import type { IncomingMessage } from 'node:http';
import { connectionFault } from '@muster/net';

/** How much of a refusal is read for its reason. */
const REFUSAL_CHARACTERS_MAX = 4096;

export function whyUnreached(error: Error & { readonly code?: string }): string {
  if (error.code === 'ECONNREFUSED') return 'nobody listens there (ECONNREFUSED)';
  if (error.code?.startsWith('HPE_')) return 'it does not speak HTTP: check the address';
  return connectionFault(error);
}

export async function whyRefused(
  answer: IncomingMessage,
  { token, tokenHint }: { readonly token: string | null | undefined; readonly tokenHint: string },
): Promise<string> {
  const { statusCode = 0 } = answer;
  if (statusCode === 401)
    return typeof token === 'string'
      ? 'it does not know our token (401): bring one with the role viewer'
      : `it wants a token with the role viewer (401): ${tokenHint}`;
  if (statusCode === 200 || statusCode === 404)
    return `it answers ${statusCode}${statusCode === 200 ? ' with something else' : ''}, so it is no coordinator or gateway of Muster: check the address`;
  const message = await messageIn(answer);
  return message === null ? `it answered ${statusCode}` : `${message} (${statusCode})`;
}

async function messageIn(answer: IncomingMessage): Promise<string | null> {
  try {
    let text = '';
    for await (const piece of answer) if ((text += String(piece)).length > REFUSAL_CHARACTERS_MAX) break;
    const { message } = JSON.parse(text) as { readonly message?: unknown };
    return typeof message === 'string' ? message.slice(0, 300) : null;
  } catch {
    return null;
  }
}
