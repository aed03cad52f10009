/**
 * Forwards to coordinators what the view cannot answer: consistent reads, reasons, history and operator actions.
 *
 * Tries the followed coordinator first, then the others, skipping any that cannot answer now.
 */
import type { Readable } from 'node:stream';
import { READ_HEADERS } from '@muster/contracts';
import { ClientTls, CONNECT_TIMEOUT, tlsFault } from '@muster/net';
import { AppError } from '@muster/service-host';
import { Counter, type Registry } from 'prom-client';
import { Agent, type Dispatcher } from 'undici';
import { connectorFor } from '../connector.js';
import type { ActionRequest, ConsistentReads } from '../view/consistent-reads.js';

export interface CoordinatorReadsOptions {
  /** Base URLs, each with a slash at its end, the most promising first. */
  readonly coordinators: () => readonly string[];
  readonly metrics: Registry;
  readonly tls?: ClientTls;
}

export interface CoordinatorAnswer {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Readable;
}

/** Longer than a coordinator waits to find its leader. Milliseconds. */
const ACTION_MS_MAX = 10_000;
/** Longest wait for a connection, and for the head of an answer. Milliseconds. */
const CONNECT_MS_MAX = 1000;
const HEAD_MS_MAX = 3000;
/** Longest pause within an answer. Milliseconds. */
const BODY_MS_MAX = 10_000;
/** Maximum number of concurrent queries. */
const UNDERWAY_MAX = 100;
/** Maximum number of coordinators tried per query. */
const ATTEMPTS_MAX = 5;
/** Statuses after which the next coordinator is tried. */
const NOT_NOW = new Set([502, 503, 504]);
const PASSED_ON = ['content-type', 'retry-after', 'www-authenticate', ...Object.values(READ_HEADERS)];

export class CoordinatorReads implements ConsistentReads {
  private readonly agent: Agent;
  private readonly outcomes: Counter<'outcome'>;
  private underway = 0;

  constructor(private readonly options: CoordinatorReadsOptions) {
    this.agent = new Agent({
      connect: connectorFor(options.tls ?? new ClientTls(), CONNECT_MS_MAX),
      headersTimeout: HEAD_MS_MAX,
      bodyTimeout: BODY_MS_MAX,
      connections: 16,
    });
    this.outcomes = new Counter({
      name: 'gateway_coordinator_reads_total',
      help: 'Questions that were passed on to coordinators: answered, retried at another one, not answered by any, refused as too many',
      labelNames: ['outcome'],
      registers: [options.metrics],
    });
  }

  /**
   * `path` begins with a slash and includes the query. `authorization` is forwarded as given. Throws an `AppError` if
   * no coordinator responds.
   */
  async ask(path: string, authorization?: string): Promise<CoordinatorAnswer> {
    if (this.underway >= UNDERWAY_MAX) {
      this.outcomes.inc({ outcome: 'refused' });
      throw new AppError(
        'GATEWAY_OVERLOADED',
        `${this.underway} questions to coordinators are under way, at most ${UNDERWAY_MAX} are taken: try again in a second`,
        { statusCode: 503 },
      );
    }
    this.underway += 1;
    try {
      return await this.askInTurn(path, authorization);
    } finally {
      this.underway -= 1;
    }
  }

  /** Sends an action at most once: the next coordinator is tried only if no connection was made. */
  async perform(path: string, { headers, body }: ActionRequest): Promise<CoordinatorAnswer> {
    let fault = 'none is known';
    for (const base of this.options.coordinators().slice(0, ATTEMPTS_MAX)) {
      const answer = await this.tryOne(base, path, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...headers },
        body: JSON.stringify(body ?? null),
        headersTimeout: ACTION_MS_MAX,
      });
      if (!(answer instanceof Error)) return passedOn(answer);
      fault = `${new URL(base).origin}: ${answer.message}`;
      if (!wasUnsent(answer))
        throw new AppError(
          'NOT_COMMITTED',
          `it is not known whether that was done: a coordinator got the order and did not answer (${fault}). Look first`,
          { statusCode: 503, cause: answer },
        );
    }
    throw new AppError('NO_COORDINATOR', `nothing was done: no coordinator answers (${fault}). Try again in a second`, {
      statusCode: 503,
    });
  }

  async close(): Promise<void> {
    await this.agent.destroy();
  }

  /** If no coordinator can answer, returns the last refusal received. */
  private async askInTurn(path: string, authorization: string | undefined): Promise<CoordinatorAnswer> {
    let refusal: Dispatcher.ResponseData | null = null;
    let fault = 'none is known';
    for (const base of this.options.coordinators().slice(0, ATTEMPTS_MAX)) {
      const answer = await this.tryOne(base, path, {
        method: 'GET',
        headers: authorization === undefined ? {} : { authorization },
      });
      if (!(answer instanceof Error) && !NOT_NOW.has(answer.statusCode)) {
        refusal?.body.destroy();
        this.outcomes.inc({ outcome: 'answered' });
        return passedOn(answer);
      }
      this.outcomes.inc({ outcome: 'retried' });
      if (answer instanceof Error) fault = `${new URL(base).origin}: ${tlsFault(answer) ?? answer.message}`;
      else {
        refusal?.body.destroy();
        refusal = answer;
      }
    }
    this.outcomes.inc({ outcome: 'unanswered' });
    if (refusal !== null) return passedOn(refusal);
    throw new AppError(
      'NO_COORDINATOR',
      `no coordinator answers (${fault}): try again in a second; /cluster/status without ?consistency shows what this gateway knows`,
      { statusCode: 503 },
    );
  }

  private async tryOne(
    base: string,
    path: string,
    requestOptions: Pick<Dispatcher.RequestOptions, 'method' | 'body' | 'headersTimeout'> & {
      readonly headers: Readonly<Record<string, string>>;
    },
  ): Promise<Dispatcher.ResponseData | Error> {
    const { origin, pathname } = new URL(base);
    try {
      const answer = await this.agent.request({
        origin,
        path: pathname.replace(/\/$/, '') + path,
        ...requestOptions,
        headers: { accept: 'application/json', ...requestOptions.headers },
      });
      // A discarded body may still emit an error, which no longer matters.
      answer.body.on('error', () => {});
      return answer;
    } catch (error) {
      return error instanceof Error ? error : new Error(String(error));
    }
  }
}

/** Whether the request failed before it had a connection. */
const wasUnsent = (error: Error): boolean =>
  'code' in error &&
  ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH', CONNECT_TIMEOUT].includes(
    String(error.code),
  );

function passedOn({ statusCode, headers, body }: Dispatcher.ResponseData): CoordinatorAnswer {
  const kept = PASSED_ON.flatMap((name) => (typeof headers[name] === 'string' ? [[name, headers[name]] as const] : []));
  return { statusCode, headers: Object.fromEntries(kept), body };
}
