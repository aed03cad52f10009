/**
 * HTTP client for introductions and join requests. An introduction counts only if it is signed with the cluster secret.
 */
import { randomUUID } from 'node:crypto';
import { isNativeError } from 'node:util/types';
import { systemTimers } from '@muster/base';
import {
  NONCE_HEADER,
  type RaftIntroduction,
  raftIntroductionSchema,
  type RaftJoin,
  type RaftJoinAnswer,
  raftJoinAnswerSchema,
  raftJoinNonceSchema,
  SIGNATURE_HEADER,
} from '@muster/contracts';
import { type ClientTls, exchange, type ExchangeOptions, type HttpAnswer } from '@muster/net';
import { isSigned, signatureOf } from './signature.js';

export interface Found {
  readonly introductions: readonly RaftIntroduction[];
  /** Errors by address. */
  readonly problems: ReadonlyMap<string, string>;
  /** Upper bound for the age of the answers. */
  readonly tookMs: number;
}

/** The result of a join request. */
export type JoinOutcome =
  | { readonly kind: 'welcome'; readonly answer: RaftJoinAnswer }
  /** A retry will not help. */
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'later'; readonly reason: string };

const TIMEOUT_MS = 1500;
/** A join is answered once it is committed. */
const JOIN_TIMEOUT_MS = 6000;
/** Maximum number of addresses queried per round. */
const ADDRESSES_MAX = 64;
const ANSWER_BYTES_MAX = 64 * 1024;
const CONFLICT = 409;

export class Introductions {
  /** `secrets` returns the current ones. The first signs; all are accepted. */
  constructor(
    private readonly secrets: () => readonly string[],
    private readonly discover: () => Promise<readonly string[]>,
    private readonly tls?: ClientTls,
  ) {}

  async ask(signal: AbortSignal): Promise<Found> {
    const problems = new Map<string, string>();
    const addresses = await this.discover().catch((error: unknown) => {
      problems.set('discovery', textOf(error));
      return [];
    });
    const requestedAtMs = systemTimers.nowMs();
    const answers = await Promise.all(
      [...new Set(addresses)].slice(0, ADDRESSES_MAX).map(async (address) => {
        try {
          return [await this.of(address, signal)];
        } catch (error) {
          problems.set(address, textOf(error));
          return [];
        }
      }),
    );
    // One coordinator may be found under several addresses.
    const byStore = new Map(answers.flat().map((introduction) => [introduction.storeId, introduction]));
    return { introductions: [...byStore.values()], problems, tookMs: systemTimers.nowMs() - requestedAtMs };
  }

  /** Fetches a nonce from the leader first, so that the request cannot be replayed. */
  async join(httpUrl: string, request: RaftJoin, signal: AbortSignal): Promise<JoinOutcome> {
    const body = JSON.stringify(request);
    try {
      const deadline = (): AbortSignal => within(JOIN_TIMEOUT_MS, signal);
      const given = await this.request(`${httpUrl}/raft/join-nonce`, deadline());
      if (!isOk(given)) return { kind: 'later', reason: refusalIn(given, httpUrl) };
      const { nonce } = raftJoinNonceSchema.parse(JSON.parse(given.text));
      const headers = {
        'content-type': 'application/json',
        [NONCE_HEADER]: nonce,
        [SIGNATURE_HEADER]: signatureOf(this.secrets()[0] ?? '', 'join', nonce, body),
      };
      const answer = await this.request(`${httpUrl}/raft/join`, deadline(), { method: 'POST', body, headers });
      if (isOk(answer)) return { kind: 'welcome', answer: raftJoinAnswerSchema.parse(JSON.parse(answer.text)) };
      return { kind: answer.status === CONFLICT ? 'refused' : 'later', reason: refusalIn(answer, httpUrl) };
    } catch (error) {
      return { kind: 'later', reason: `${httpUrl}: ${textOf(error)}` };
    }
  }

  /** Fetches the introduction at this address. Rejects if there is no correctly signed answer. */
  async of(address: string, signal: AbortSignal = new AbortController().signal): Promise<RaftIntroduction> {
    const nonce = randomUUID();
    const url = `${address}/raft/introduction?nonce=${nonce}`;
    const answer = await this.request(url, within(TIMEOUT_MS, signal));
    const { text, headers } = answer;
    if (!isOk(answer)) throw new Error(refusalIn(answer, 'it'));
    const signature = String(headers[SIGNATURE_HEADER] ?? '');
    if (!this.secrets().some((secret) => isSigned(signature, secret, 'introduction', nonce, text)))
      throw new Error('it does not know the secret of the cluster: give all coordinators the same cluster.secret');
    return raftIntroductionSchema.parse(JSON.parse(text));
  }

  private request(
    url: string,
    signal: AbortSignal,
    post?: Pick<ExchangeOptions, 'method' | 'body' | 'headers'>,
  ): Promise<HttpAnswer> {
    return exchange(url, { ...post, signal, tls: this.tls?.connect(), bytesMax: ANSWER_BYTES_MAX });
  }
}

function within(limitMs: number, signal: AbortSignal): AbortSignal {
  return AbortSignal.any([AbortSignal.timeout(limitMs), signal]);
}

const isOk = ({ status }: HttpAnswer): boolean => status >= 200 && status < 300;

const refusalIn = ({ status, text }: HttpAnswer, who: string): string => messageIn(text) ?? `${who} answered ${status}`;

function messageIn(text: string): string | null {
  try {
    const { message } = JSON.parse(text) as { readonly message?: unknown };
    return typeof message === 'string' ? message : null;
  } catch {
    return null;
  }
}

/** The message of an error. An `AggregateError` (one error per address of a host) has none of its own. */
export function textOf(error: unknown): string {
  if (!isNativeError(error)) return String(error);
  return error instanceof AggregateError && error.message === '' ? error.errors.map(textOf).join('; ') : error.message;
}
