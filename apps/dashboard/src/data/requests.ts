/** HTTP requests to the gateway that served the page. */
import type { ErrorBody } from '@muster/contracts';
import { atGateway } from '../paths.js';
import { recordServerDate } from './clock.js';

/** `statusCode` 0 with an empty code means no usable response. `message` is for display. */
export interface Fault {
  readonly kind: 'fault';
  readonly statusCode: number;
  readonly code: string;
  readonly message: string;
}
export type Answer<T> = { readonly kind: 'ok'; readonly value: T } | Fault;

type Init = Omit<RequestInit, 'headers'> & { readonly headers?: Readonly<Record<string, string>> };

/** A gateway that stands still never answers, and never closes the connection. */
const ANSWER_MS_MAX = 30_000;

/** Pauses before retrying a read that was refused under overload. None is shorter than the gateway's `Retry-After`. */
const OVERLOADED_PAUSES_MS = [1000, 2000];

export async function ask<T>(path: string, init: Init = {}, timeoutMs = ANSWER_MS_MAX): Promise<Answer<T>> {
  let answer = await askOnce<T>(path, init, timeoutMs);
  for (const pauseMs of OVERLOADED_PAUSES_MS) {
    if (answer.kind === 'ok' || answer.code !== 'OVERLOADED') break;
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    if (init.signal?.aborted === true) break;
    answer = await askOnce<T>(path, init, timeoutMs);
  }
  return answer;
}

async function askOnce<T>(path: string, init: Init, timeoutMs: number): Promise<Answer<T>> {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), timeoutMs);
  init.signal?.addEventListener('abort', () => limit.abort());
  try {
    const response = await fetch(atGateway(path), {
      ...init,
      signal: limit.signal,
      headers: { accept: 'application/json', ...init.headers },
    });
    recordServerDate(response.headers.get('date'));
    const text = await response.text();
    if (response.ok) return { kind: 'ok', value: (text === '' ? null : JSON.parse(text)) as T };
    return { kind: 'fault', ...refusalIn(text, response.status) };
  } catch {
    return { kind: 'fault', statusCode: 0, code: '', message: 'the gateway is not responding' };
  } finally {
    clearTimeout(timer);
  }
}

/** Parses an error body, which may come from a proxy instead of the gateway. */
export function refusalIn(text: string, statusCode: number): ErrorBody {
  try {
    const { code, message } = JSON.parse(text) as ErrorBody;
    if (typeof message === 'string') return { statusCode, code, message };
  } catch {
    // Not a Muster error body.
  }
  return { statusCode, code: '', message: `the gateway returned ${statusCode}` };
}

export const post = <T>(path: string, body: object, csrfToken = ''): Promise<Answer<T>> =>
  ask<T>(path, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...(csrfToken === '' ? {} : { 'x-csrf-token': csrfToken }) },
    body: JSON.stringify(body),
  });
