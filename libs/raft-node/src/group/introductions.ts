/**
 * Asks coordinators who they are, and to be taken in, over HTTP. Decides nothing; what is not signed with the secret of
 * the cluster was not said.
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
import { type Answer, exchange, type HttpsAccess } from './exchange.js';
import { isSigned, signatureOf } from './signature.js';

export interface Found {
  readonly introductions: readonly RaftIntroduction[];
  /** Why the others did not introduce themselves, in words, by address. */
  readonly troubles: ReadonlyMap<string, string>;
  /** Age of the oldest of what they said, at most. Milliseconds. */
  readonly tookMs: number;
}

/** What a member answered to a wish to be taken in. */
export type Reception =
  | { readonly kind: 'welcome'; readonly answer: RaftJoinAnswer }
  /** Never like this. */
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'later'; readonly reason: string };

const TIMEOUT_MS = 1500;
/** A join is answered once it is committed. */
const JOIN_TIMEOUT_MS = 6000;
/** Addresses that are asked at once. Count. */
const ADDRESSES_MAX = 64;
const CONFLICT = 409;

export class Introductions {
  /** `secrets`: as they are now; the first is brought, all are accepted. */
  constructor(
    private readonly secrets: () => readonly string[],
    private readonly discover: () => Promise<readonly string[]>,
    private readonly https?: HttpsAccess,
  ) {}

  async ask(signal: AbortSignal): Promise<Found> {
    const troubles = new Map<string, string>();
    const addresses = await this.discover().catch((error: unknown) => {
      troubles.set('discovery', textOf(error));
      return [];
    });
    const askedAtMs = systemTimers.nowMs();
    const answers = await Promise.all(
      [...new Set(addresses)].slice(0, ADDRESSES_MAX).map(async (address) => {
        try {
          return [await this.of(address, signal)];
        } catch (error) {
          troubles.set(address, textOf(error));
          return [];
        }
      }),
    );
    // One coordinator may be found under several addresses.
    const byStore = new Map(answers.flat().map((introduction) => [introduction.storeId, introduction]));
    return { introductions: [...byStore.values()], troubles, tookMs: systemTimers.nowMs() - askedAtMs };
  }

  /** Asks for a nonce of the leader first: nobody who hears this wish can use it again. */
  async join(httpUrl: string, request: RaftJoin, signal: AbortSignal): Promise<Reception> {
    const body = JSON.stringify(request);
    try {
      const patience = (): AbortSignal => within(JOIN_TIMEOUT_MS, signal);
      const given = await exchange({ url: `${httpUrl}/raft/join-nonce`, signal: patience() }, this.https);
      if (!isOk(given)) return { kind: 'later', reason: refusalIn(given, httpUrl) };
      const { nonce } = raftJoinNonceSchema.parse(JSON.parse(given.text));
      const headers = {
        'content-type': 'application/json',
        [NONCE_HEADER]: nonce,
        [SIGNATURE_HEADER]: signatureOf(this.secrets()[0] ?? '', 'join', nonce, body),
      };
      const answer = await exchange(
        { url: `${httpUrl}/raft/join`, method: 'POST', body, headers, signal: patience() },
        this.https,
      );
      if (isOk(answer)) return { kind: 'welcome', answer: raftJoinAnswerSchema.parse(JSON.parse(answer.text)) };
      return { kind: answer.status === CONFLICT ? 'refused' : 'later', reason: refusalIn(answer, httpUrl) };
    } catch (error) {
      return { kind: 'later', reason: `${httpUrl}: ${textOf(error)}` };
    }
  }

  /** Who answers at that address, as it says now. Rejects with the reason when nobody does who knows the secret. */
  async of(address: string, signal: AbortSignal = new AbortController().signal): Promise<RaftIntroduction> {
    const nonce = randomUUID();
    const url = `${address}/raft/introduction?nonce=${nonce}`;
    const answer = await exchange({ url, signal: within(TIMEOUT_MS, signal) }, this.https);
    const { text, headers } = answer;
    if (!isOk(answer)) throw new Error(refusalIn(answer, 'it'));
    const signature = String(headers[SIGNATURE_HEADER] ?? '');
    if (!this.secrets().some((secret) => isSigned(signature, secret, 'introduction', nonce, text)))
      throw new Error('it does not know the secret of the cluster: give all coordinators the same cluster.secret');
    return raftIntroductionSchema.parse(JSON.parse(text));
  }
}

function within(limitMs: number, signal: AbortSignal): AbortSignal {
  return AbortSignal.any([AbortSignal.timeout(limitMs), signal]);
}

const isOk = ({ status }: Answer): boolean => status >= 200 && status < 300;

const refusalIn = ({ status, text }: Answer, who: string): string => messageIn(text) ?? `${who} answered ${status}`;

function messageIn(text: string): string | null {
  try {
    const { message } = JSON.parse(text) as { readonly message?: unknown };
    return typeof message === 'string' ? message : null;
  } catch {
    return null;
  }
}

/** In words, of what went wrong on the way. An error that stands for several, one per address of a name, says nothing. */
export function textOf(error: unknown): string {
  if (!isNativeError(error)) return String(error);
  return error instanceof AggregateError && error.message === '' ? error.errors.map(textOf).join('; ') : error.message;
}
