/** Sends lease requests to the coordinators by HTTP. */
import { randomUUID } from 'node:crypto';
import { jsonIn, messageOf, type Timers, timersIn, withinMs } from '@muster/base';
import {
  type LeaseAnswer,
  leaseAnswerSchema,
  type LeaseRequest,
  type LeaseWait,
  type LeaseWaitAnswer,
  leaseWaitAnswerSchema,
} from '@muster/contracts';
import { CoordinatorChoice, lateMsOf } from '@muster/leases';
import { type ClientTls, Connections, exchange } from '@muster/net';
import { hostSockets } from '../witness/host-sockets.js';
import type { HolderOptions, LeaseTransport } from './channel.js';
import { LeaseError } from './lease.js';
import { LeaseClient } from './lease-client.js';

export interface HttpLeaseOptions extends Pick<
  HolderOptions,
  'holder' | 'impairment' | 'logger' | 'errorMessages' | 'quoteMessage'
> {
  /** Base URLs. */
  readonly coordinators: () => readonly string[];
  readonly token: () => string | undefined;
  readonly tls: ClientTls;
}

interface Reader<T> {
  safeParse(value: unknown): { readonly data?: T | undefined };
}

interface Limits {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly holdsProcess?: boolean;
}

const ANSWER_BYTES_MAX = 1024 * 1024;
/** Below the time for which coordinators keep an idle connection. A new one costs them more than the renewal on it. */
const IDLE_MS_MAX = 60_000;
/** For this long after a "no majority" answer, that is reported instead of less informative connection errors. */
const NO_MAJORITY_MS = 5000;
const NO_MAJORITY = 'the coordinators have no majority';
/** Statuses that are not retried, because every coordinator would answer the same. */
const FINAL_STATUSES: readonly number[] = [400, 401, 403, 409, 413];

class NoMajority extends Error {}

export function leaseClientOverHttp(options: HttpLeaseOptions): LeaseClient {
  const { holder, impairment, logger, errorMessages, quoteMessage } = options;
  const transport = new HttpTransport(options);
  return new LeaseClient({
    transport,
    holder,
    impairment,
    logger,
    errorMessages,
    quoteMessage,
    timers: timersIn(options),
    sockets: hostSockets,
    newId: randomUUID,
    random: Math.random,
  });
}

export class HttpTransport implements LeaseTransport {
  private readonly connections = new Connections(IDLE_MS_MAX);
  private readonly timers: Timers;
  private readonly choice: CoordinatorChoice;
  /** Requests that are still open although their attempt has failed. */
  private readonly overdue = new Set<AbortController>();
  private noMajorityMs = -Infinity;

  constructor(private readonly options: Pick<HttpLeaseOptions, 'coordinators' | 'token' | 'tls'>) {
    this.timers = timersIn(options);
    this.choice = new CoordinatorChoice(options.coordinators);
  }

  async steps(request: LeaseRequest, timeoutMs: number, onLate?: (answer: LeaseAnswer) => void): Promise<LeaseAnswer> {
    const url = this.chosen();
    const open = new AbortController();
    const holdsProcess = request.steps.some(({ kind }) => kind !== 'renew');
    const limits = { timeoutMs: lateMsOf(timeoutMs), signal: open.signal, holdsProcess };
    const answering = this.post(url, 'steps', request, leaseAnswerSchema, limits).then((answer) => {
      this.choice.answered(url, answer.isForwarded, this.timers.nowMs());
      return answer;
    });
    const answer = await withinMs(answering, timeoutMs, { timers: this.timers }).catch((error: unknown) => {
      throw this.failure(url, error);
    });
    if (answer !== undefined) {
      // Abort overdue requests, so that a stalled coordinator sees on resuming that nobody waits for them.
      for (const earlier of this.overdue) earlier.abort();
      return answer;
    }
    this.overdue.add(open);
    void answering.then(onLate, () => undefined).finally(() => this.overdue.delete(open));
    if (onLate === undefined) open.abort();
    throw this.failure(url, new Error(`no answer within ${timeoutMs} ms`));
  }

  async wait(request: LeaseWait, timeoutMs: number, signal: AbortSignal): Promise<LeaseWaitAnswer> {
    const url = this.chosen();
    return this.post(url, 'wait', request, leaseWaitAnswerSchema, { timeoutMs, signal }).catch((error: unknown) => {
      throw signal.aborted ? error : this.failure(url, error);
    });
  }

  private chosen(): string {
    const url = this.choice.current;
    if (url === undefined) throw new Error('no coordinator is known');
    return url;
  }

  private async post<T>(url: string, path: string, body: object, reader: Reader<T>, limits: Limits): Promise<T> {
    const { token, tls } = this.options;
    const { status, text } = await exchange(new URL(`cluster/leases/${path}`, url.endsWith('/') ? url : `${url}/`), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      token: token(),
      body: JSON.stringify(body),
      tls: tls.connect(),
      bytesMax: ANSWER_BYTES_MAX,
      keepAlive: this.connections,
      ...limits,
    });
    return read(status, text, reader);
  }

  /** Moves on from this coordinator, and returns the error for the caller. */
  private failure(url: string, error: unknown): Error {
    const nowMs = this.timers.nowMs();
    if (error instanceof NoMajority) this.noMajorityMs = nowMs;
    this.choice.failed(url, nowMs);
    const message = `${new URL(url).origin}: ${messageOf(error)}`;
    if (error instanceof LeaseError) return new LeaseError(error.code, message);
    return new Error(nowMs - this.noMajorityMs < NO_MAJORITY_MS ? NO_MAJORITY : message, { cause: error });
  }
}

function read<T>(status: number, text: string, reader: Reader<T>): T {
  const body = jsonIn(text);
  const answer = status === 200 ? reader.safeParse(body).data : undefined;
  if (answer !== undefined) return answer;
  if (status === 404 || status === 405) throw new Error('it keeps no leases: it is no coordinator');
  const { code, message } = (body ?? {}) as { readonly code?: unknown; readonly message?: unknown };
  if (code === 'NO_QUORUM') throw new NoMajority(NO_MAJORITY);
  const why =
    typeof message === 'string' ? message.slice(0, 400) : `it answers ${status}, and not as a coordinator does`;
  throw FINAL_STATUSES.includes(status) && typeof message === 'string'
    ? new LeaseError('LEASE_REFUSED', why)
    : new Error(why);
}
