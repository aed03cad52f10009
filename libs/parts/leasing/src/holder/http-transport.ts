/** Asks coordinators by HTTP. Stays with one that answers, and moves on from one that fails or only forwards. */
import { randomUUID } from 'node:crypto';
import { jsonIn, messageOf, systemTimers, timersIn } from '@muster/base';
import {
  type LeaseAnswer,
  leaseAnswerSchema,
  type LeaseRequest,
  type LeaseWait,
  type LeaseWaitAnswer,
  leaseWaitAnswerSchema,
} from '@muster/contracts';
import { bearer, type ClientTls, Connections, exchange } from '@muster/net';
import type { HolderOptions, LeaseTransport } from './channel.js';
import { LeaseError } from './lease.js';
import { LeaseClient } from './lease-client.js';

export interface HttpLeaseOptions extends Pick<HolderOptions, 'holder' | 'impairment' | 'logger' | 'errorMessages'> {
  /** Base URLs. */
  readonly coordinators: () => readonly string[];
  readonly token: () => string | undefined;
  readonly tls: ClientTls;
}

interface Reader<T> {
  safeParse(value: unknown): { readonly data?: T | undefined };
}

const ANSWER_BYTES_MAX = 1024 * 1024;
/** Below the time for which coordinators keep an idle connection. A new one costs them more than the renewal on it. */
const IDLE_MS_MAX = 60_000;
/** For this long, a coordinator that has failed is not tried in search of the leader. */
const SHUN_MS = 60_000;
/** For this long, that explains more than a coordinator that cannot be reached. */
const NO_MAJORITY_MS = 5000;
const NO_MAJORITY = 'the coordinators have no majority';
/** Every coordinator would answer the same. */
const FINAL_STATUSES: readonly number[] = [400, 401, 403, 409, 413];

class NoMajority extends Error {}

export function leaseClientOverHttp(options: HttpLeaseOptions): LeaseClient {
  const { holder, impairment, logger, errorMessages } = options;
  const transport = new HttpTransport(options);
  return new LeaseClient({
    transport,
    holder,
    impairment,
    logger,
    errorMessages,
    timers: timersIn(options),
    newId: randomUUID,
    random: Math.random,
  });
}

class HttpTransport implements LeaseTransport {
  private readonly connections = new Connections(IDLE_MS_MAX);
  private position = 0;
  private noMajorityMs = -Infinity;
  private readonly failedMs = new Map<string, number>();

  constructor(private readonly options: HttpLeaseOptions) {}

  async steps(request: LeaseRequest, timeoutMs: number): Promise<LeaseAnswer> {
    const { position } = this;
    const answer = await this.post('steps', request, leaseAnswerSchema, timeoutMs);
    if (answer.isForwarded && position === this.position) this.seekLeader();
    return answer;
  }

  wait(request: LeaseWait, timeoutMs: number, signal: AbortSignal): Promise<LeaseWaitAnswer> {
    return this.post('wait', request, leaseWaitAnswerSchema, timeoutMs, signal);
  }

  private seekLeader(): void {
    const urls = this.options.coordinators();
    for (const [url, atMs] of this.failedMs) if (systemTimers.nowMs() - atMs > SHUN_MS) this.failedMs.delete(url);
    const ahead = urls.findIndex((_, at) => !this.failedMs.has(urls[(this.position + 1 + at) % urls.length] ?? ''));
    this.position += ahead + 1;
  }

  private async post<T>(
    path: string,
    body: object,
    reader: Reader<T>,
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<T> {
    const { coordinators, token, tls } = this.options;
    const { position } = this;
    const urls = coordinators();
    const url = urls[position % urls.length];
    if (url === undefined) throw new Error('no coordinator is known');
    const target = new URL(`cluster/leases/${path}`, url.endsWith('/') ? url : `${url}/`);
    try {
      const { status, text } = await exchange(target, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...bearer(token()) },
        body: JSON.stringify(body),
        tls: tls.connect(),
        timeoutMs,
        ...(signal && { signal }),
        bytesMax: ANSWER_BYTES_MAX,
        keepAlive: this.connections,
      });
      return read(status, text, reader);
    } catch (error) {
      if (signal?.aborted === true) throw error;
      const nowMs = systemTimers.nowMs();
      if (error instanceof NoMajority) this.noMajorityMs = nowMs;
      const message = `${target.origin}: ${messageOf(error)}`;
      if (position === this.position) this.position += 1;
      this.failedMs.set(url, nowMs);
      if (error instanceof LeaseError) throw new LeaseError(error.code, message);
      throw new Error(nowMs - this.noMajorityMs < NO_MAJORITY_MS ? NO_MAJORITY : message, { cause: error });
    }
  }
}

function read<T>(status: number, text: string, reader: Reader<T>): T {
  const body = jsonIn(text);
  const answer = status === 200 ? reader.safeParse(body).data : undefined;
  if (answer !== undefined) return answer;
  if (status === 404 || status === 405)
    throw new Error('it keeps no leases: it is no coordinator, or one of an older release');
  const { code, message } = (body ?? {}) as { readonly code?: unknown; readonly message?: unknown };
  if (code === 'NO_QUORUM') throw new NoMajority(NO_MAJORITY);
  const why =
    typeof message === 'string' ? message.slice(0, 400) : `it answers ${status}, and not as a coordinator does`;
  throw FINAL_STATUSES.includes(status) && typeof message === 'string'
    ? new LeaseError('LEASE_REFUSED', why)
    : new Error(why);
}
