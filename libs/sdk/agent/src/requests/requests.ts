/** Counts the requests of HTTP servers as their callers experience them, whichever framework or middleware answers. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Http2Stream, IncomingHttpHeaders } from 'node:http2';
import { type Results, type RouteReport, type Waiting, WAITING_ROUTES_MAX } from '@muster/contracts';
import {
  addPlaced,
  classOfStatus,
  type Counter,
  type Failure,
  FAILURE_KEPT_MS,
  findAwaitedTarget,
  removePlaced,
  type RouteTable,
  Statuses,
  type Totals,
} from '@muster/counting';
import { isEnabled } from '../hooks/disabled.js';
import { allowOneMoreListener, onChannel, safely, type Undo } from '../hooks/guards.js';
import { Call } from '../observe/call.js';
import { enter, hasContext } from '../observe/context.js';
import { countFailure, countSuccess, countUnknown } from '../observe/count-work.js';
import { classOf } from '../observe/failure.js';
import { noteThrown } from '../observe/handled-errors.js';
import { createCounter } from '../observe/process-counter.js';
import { Tasks, thrownFailure } from '../observe/tasks.js';
import { noteMcpServer, noteUncounted } from '../observe/uncounted.js';
import { lateMsAt } from '../runtime/stalls.js';
import { shownWork } from '../observe/work-names.js';
import { Work } from '../observe/work.js';
import { observeAnswers } from './answers.js';
import { findClient } from './clients.js';
import { currentNameOf, Exchange, exchanges, followBody, PROMPT_MS, routeOf, unroutedNameOf } from './exchange.js';
import { mayBeGraphql, readGraphqlAnswer } from './graphql.js';
import { isIdentityQuestion } from './identity-answer.js';
import { authorityIn, claims, InboundNames } from './inbound.js';
import { OperationCounter } from './operations.js';
import { OwnSources } from './own-sources.js';
import { isReadinessProbe } from './readiness.js';
import { isExport, isMeantToWait, isProbe, isTransferOrPoll, waitsForClient } from './request-kinds.js';
import { ConstantSegments, declaredSegments } from './route-names.js';

/** A server of `node:http`, `node:https` or `node:http2`. */
export interface RequestSource {
  prependListener(event: 'request', listener: (request: IncomingMessage, response: ServerResponse) => void): unknown;
}

type Http2Start = Readonly<{ stream: Http2Stream; headers: IncomingHttpHeaders }>;

const WAITING_MS = 3000;
/** APIs and forms answer wrong credentials with these statuses. */
const LOGIN_REFUSED = new Set([302, 303, 400, 401, 403, 422]);

export class Requests {
  readonly counter: Counter;
  readonly routes: RouteTable;
  readonly tasks: Tasks;
  readonly operations: OperationCounter;
  readonly inbound = new InboundNames();
  /** Holds the requests under way in any order. */
  private readonly uncounted: Exchange[] = [];
  private readonly sourceSegments = new ConstantSegments();
  private readonly readsGraphql = isEnabled('graphql');
  private readonly readsTrpc = isEnabled('trpc');
  private readonly readsClients = isEnabled('clients');
  private readonly statuses = new Statuses();
  private unmatched = 0;
  private hasReadSources = false;
  /** How many constant segments were known when the histograms were last named. */
  private segmentCount = 0;
  private servers: WeakSet<RequestSource> | null = null;
  /** When a request has last failed before it reached a route. */
  private unroutedAtMs = -Infinity;
  private stopCountingAll: Undo = () => undefined;

  constructor(
    private readonly totals: Totals,
    hasMessages: boolean,
    private readonly nowMs: () => number,
    private readonly sources: Pick<OwnSources, 'next'> = new OwnSources(),
  ) {
    this.counter = createCounter(hasMessages, nowMs(), (route) => this.maskRoute(route));
    this.routes = this.counter.routes;
    this.tasks = new Tasks(this.routes, nowMs, this.statuses, totals);
    this.operations = new OperationCounter(this.routes, totals, this.statuses, nowMs);
  }

  /** Counts every HTTP/1 server of the process, until the application names its servers. */
  countAll(): Undo {
    if (this.servers === null && isEnabled('http-server'))
      this.stopCountingAll = onChannel(
        'http.server.request.start',
        ({ request, response }: Pick<Exchange, 'request' | 'response'>) => this.begin(request, response),
      );
    return this.stopCountingAll;
  }

  /** Notes the host names under which gRPC and other servers of HTTP/2 are called. Node 20 lacks the channel for that. */
  noteAuthorities(): Undo {
    return onChannel('http2.server.stream.start', ({ stream: { session }, headers }: Http2Start) => {
      if (session !== undefined && !headers[':path']?.startsWith('/grpc.health.'))
        this.inbound.add(headers[':authority'], session.socket, this.nowMs());
      if (this.servers === null && !headers['content-type']?.startsWith('application/grpc'))
        noteUncounted('node:http2');
    });
  }

  count(server: RequestSource): void {
    this.stopCountingAll();
    this.servers ??= new WeakSet();
    if (this.servers.has(server) || !isEnabled('http-server')) return;
    this.servers.add(server);
    // The listener must run before the others, because routers rewrite the URL.
    server.prependListener('request', (request, response) => {
      try {
        this.begin(request, response);
      } catch {
        // An error of the agent must never reach the application.
      }
    });
  }

  countMessage(ok: boolean, handler?: string, error?: unknown): void {
    this.totals.observe(ok ? 'succeeded' : 'failed');
    if (handler === undefined) return;
    const [name, nowMs] = [`handler ${handler}`, this.nowMs()];
    if (ok) this.routes.endStreak(name, nowMs);
    else countFailure(this.routes, name, nowMs, new Work(nowMs), thrownFailure(error));
  }

  /** Counts the requests that hang by now, and returns the routes that fail. */
  take(): RouteReport[] {
    const nowMs = this.nowMs();
    this.hasReadSources = false;
    for (const exchange of this.uncounted) {
      const hasLasted = exchange.work.startedMs < nowMs - PROMPT_MS;
      if (hasLasted && (waitsForClient(exchange) || isExport(exchange))) exchange.work.isTimed = false;
    }
    const isHung = (exchange: Exchange): boolean =>
      isOwed(exchange) && this.routes.isHung(currentNameOf(exchange), nowMs - exchange.work.startedMs);
    for (const exchange of this.uncounted.filter(isHung)) {
      removePlaced(this.uncounted, exchange);
      this.failed(exchange, nowMs, { class: 'timeout', code: 'hung' });
    }
    this.tasks.review(nowMs);
    this.renameOnNewEvidence();
    this.routes.keepBusiest(nowMs);
    // A pipelined request is dropped here if its connection has closed before its turn, because it gets no event.
    for (const exchange of this.uncounted.filter(
      ({ response, request }) => response.socket === null && request.destroyed && request.socket.destroyed,
    ))
      removePlaced(this.uncounted, exchange);
    return this.totals.isCountedByHand ? [] : this.routes.report(nowMs);
  }

  /** Returns the redirects and refusals since the start, or nothing if the application counts its operations itself. */
  statusTotals(): Pick<Results, 'redirected' | 'refused' | 'unmatched'> {
    const { statuses, unmatched, totals } = this;
    return totals.isCountedByHand ? {} : { ...statuses.totals(), ...(unmatched > 0 && { unmatched }) };
  }

  /** Lists the routes whose work has been under way for several seconds, and has not failed yet. */
  waiting(): Waiting[] {
    const nowMs = this.nowMs();
    const requests = this.uncounted.filter((open) => open.work.startedMs < nowMs - WAITING_MS && isOwed(open));
    const all = [
      ...this.tasks.waiting(nowMs - WAITING_MS),
      ...requests.map((open) => ({ route: currentNameOf(open), work: open.work })),
    ];
    const names = all.map(({ route }) => shownWork(this.maskRoute(route)));
    return [...new Set(names)].slice(0, WAITING_ROUTES_MAX).map((name) => {
      const own = all.filter((_, at) => names[at] === name);
      return {
        route: name,
        ...(hasContext() && { via: (own[0] && findAwaitedTarget(own[0].work, nowMs)?.url) ?? '' }),
        n: own.length,
        ms: Math.round(own.reduce((most, { work }) => Math.max(most, nowMs - work.startedMs), 0)),
      };
    });
  }

  /** Returns the age of the oldest request, message or job that should end soon. */
  longestWaitMs(): number {
    const nowMs = this.nowMs();
    let startedMs = Math.min(nowMs, this.tasks.oldestStartMs());
    for (const exchange of this.uncounted)
      if (exchange.work.startedMs < startedMs && isOwed(exchange)) startedMs = exchange.work.startedMs;
    return nowMs - startedMs;
  }

  /** Returns the route of any work, even of a request under way, in the form in which it may leave the process. */
  nameOf(work: Pick<Work, 'name'>): string | undefined {
    const open = work.name === undefined ? this.uncounted.find((exchange) => exchange.work === work) : undefined;
    const name = work.name ?? (open && currentNameOf(open));
    return name === undefined ? undefined : shownWork(this.maskRoute(name));
  }

  /** Renames the histograms when more segments are known to be constant, as after a module that was loaded late. */
  private renameOnNewEvidence(): void {
    const segmentCount = declaredSegments.count + this.sourceSegments.count;
    if (segmentCount === this.segmentCount) return;
    this.segmentCount = segmentCount;
    this.routes.renameHistograms();
  }

  /**
   * Masks the segments of a route's path that neither a router nor the source shows to be constant. While a route lacks
   * that evidence, further source files are read, once for each heartbeat.
   */
  private maskRoute(route: string): string {
    const { sourceSegments } = this;
    if (declaredSegments.covers(route)) return declaredSegments.shown(route);
    if (!this.hasReadSources && !sourceSegments.covers(route)) {
      this.hasReadSources = true;
      for (const code of this.sources.next()) sourceSegments.addSource(code);
    }
    return sourceSegments.shown(route);
  }

  private begin(request: IncomingMessage, response: ServerResponse): void {
    const { url = '', headers } = request;
    if (isIdentityQuestion(request)) return;
    claims.inUrl.add(authorityIn(url));
    if (isProbe(request) || isReadinessProbe(request)) return claims.inHeader.add(headers.host);
    const nowMs = this.nowMs();
    if (request.httpVersionMajor === 1) this.inbound.add(headers.host, request.socket, nowMs);
    if (headers['mcp-protocol-version'] !== undefined) noteMcpServer();
    const work = new Work(nowMs, lateMsAt(nowMs));
    if (this.readsClients) work.client = safely(() => findClient(request));
    const exchange = new Exchange(request, response, url, work);
    addPlaced(this.uncounted, exchanges.set(request, exchange));
    allowOneMoreListener(response);
    response.on('close', () => {
      try {
        this.end(exchange);
        work.end();
      } catch {
        // An error of the agent must never reach the application.
      }
    });
    exchange.mayBeGraphql = this.readsGraphql && mayBeGraphql(request.method, url);
    if (!this.readsTrpc) exchange.trpc = null;
    if (this.readsTrpc || exchange.mayBeGraphql) observeAnswers(response);
    work.request = request;
    enter(work);
    if (request.method !== 'GET') followBody(request);
  }

  private end(exchange: Exchange): void {
    const isCounted = exchange.place < 0;
    removePlaced(this.uncounted, exchange);
    const { headersSent, statusCode, writableEnded } = exchange.response;
    const nowMs = this.nowMs();
    const route = (exchange.work.name = routeOf(exchange));
    if (exchange.work.startedMs < nowMs - PROMPT_MS && isTransferOrPoll(exchange)) exchange.work.isTimed = false;
    const { graphqlBody } = exchange;
    if (graphqlBody) safely(() => readGraphqlAnswer(exchange, graphqlBody));
    const failure = this.failureOf(exchange, nowMs - exchange.work.startedMs);
    if (failure === undefined && writableEnded && statusCode < 400)
      this.routes.answered(route, nowMs - exchange.work.startedMs, exchange.work);
    if (isCounted || (failure === undefined && !headersSent)) return;
    if (this.countOperations(exchange, route, failure)) return;
    if (failure !== undefined) this.failed(exchange, nowMs, failure);
    else if (hasUnknownOutcome(exchange)) this.unknown(exchange, route, nowMs);
    else this.succeeded(exchange, route, nowMs);
  }

  /** Counts the operations of a request in its place. Returns false if it has none, or has failed apart from them. */
  private countOperations(exchange: Exchange, route: string, failure: Failure | undefined): boolean {
    const { trpc, work, needsAnswer } = exchange;
    const all = exchange.operations ?? trpc?.listOperations(route);
    if (all === undefined) return false;
    const ended = needsAnswer ? all : all.filter(({ isOpen }) => !isOpen);
    if (ended.length === 0 || (failure !== undefined && ended.every((operation) => !operation.failure))) return false;
    if (ended.some(({ refusal }) => refusal && LOGIN_REFUSED.has(refusal.status))) excuseRefusals(work);
    if (exchange.isUnknown) for (const operation of ended) operation.isUnknown = true;
    this.operations.count(ended, work);
    // The request has reached its operations, so it ends the streak of those that have failed under the shared route.
    if (ended.every(({ name }) => name !== route)) this.routes.endStreak(route, this.nowMs());
    this.endUnroutedStreak(exchange, route, this.nowMs());
    return true;
  }

  private succeeded(exchange: Exchange, route: string, nowMs: number): void {
    const { work, response, refusal } = exchange;
    const statusCode = refusal !== undefined && response.statusCode < 300 ? refusal.status : response.statusCode;
    this.totals.observe('succeeded');
    if (LOGIN_REFUSED.has(statusCode)) excuseRefusals(work);
    this.statuses.add(statusCode);
    noteThrown(exchange.error ?? exchange.refusalError ?? refusal?.error, work, nowMs);
    // A 404 for an unknown route adds no route to the table, because scanners ask for any number of paths.
    if (statusCode !== 404 || this.routes.has(route)) countSuccess(this.routes, route, nowMs, work, statusCode);
    else {
      this.unmatched += 1;
      this.routes.unmatched(work, nowMs);
    }
    this.endUnroutedStreak(exchange, route, nowMs);
  }

  private unknown({ work }: Exchange, route: string, nowMs: number): void {
    this.totals.observe('unknown');
    countUnknown(this.routes, route, nowMs, work);
  }

  /** Requests that fail in middleware are counted under another name. One that passes that middleware ends their streak. */
  private endUnroutedStreak(exchange: Exchange, route: string, nowMs: number): void {
    if (nowMs - this.unroutedAtMs > FAILURE_KEPT_MS) return;
    const unrouted = unroutedNameOf(exchange);
    if (unrouted !== route && this.routes.has(unrouted)) this.routes.endStreak(unrouted, nowMs);
  }

  private failed(exchange: Exchange, nowMs: number, failure: Failure): void {
    const open = exchange.operations?.filter(({ isOpen }) => isOpen) ?? [];
    if (open.length > 0)
      return this.operations.count(
        open.map((operation) => ({ ...operation, failure })),
        exchange.work,
      );
    const { statusCode } = exchange.response;
    this.totals.observe('failed', isFault(statusCode) ? statusCode : undefined);
    if (isFault(statusCode)) Exchange.faultAtMs = nowMs;
    if (exchange.pattern === undefined) this.unroutedAtMs = nowMs;
    countFailure(this.routes, routeOf(exchange), nowMs, exchange.work, failure);
  }

  private failureOf(exchange: Exchange, waitedMs: number): Failure | undefined {
    const { response, error } = exchange;
    if (response.headersSent && isFault(response.statusCode))
      return {
        class: thrownClassOf(error) ?? classOfStatus(response.statusCode) ?? 'other',
        code: String(response.statusCode),
        error,
      };
    if (response.writableEnded) return exchange.failure;
    const reason = error ?? response.errored ?? undefined;
    if (isBrokenOff(exchange, reason))
      return { class: thrownClassOf(reason) ?? 'other', code: 'broken', error: reason };
    return isOwed(exchange) && this.routes.isAbandoned(currentNameOf(exchange), waitedMs)
      ? { class: 'timeout', code: 'abandoned' }
      : undefined;
  }
}

/** The look into the application's error is guarded, because its getters may throw. */
const thrownClassOf = (error: unknown): Failure['class'] | undefined => safely(() => classOf(error));

/** Excuses the servers that have refused this work, because the program's own refusal shows that the user was at fault. */
function excuseRefusals({ uses }: Work): void {
  for (const { target, failure } of uses) if (failure?.class === 'auth') target.refusals.excuse();
  if (!hasContext()) Call.lastUnauthorized?.refusals.excuse();
  Call.lastUnauthorized = undefined;
}

const isFault = (status: number): boolean => status >= 500 && status <= 599;

/** True if the caller has sent its whole request, and waits for an answer that should come soon. */
const isOwed = ({ request, response, url }: Exchange): boolean =>
  !response.headersSent && (request.complete || request.method === 'GET') && !isMeantToWait(url, request.headers);

/**
 * True if the server closed the connection before the end of its answer. A stream may end that way on purpose, so it
 * needs an error as the `reason`. HTTP/2 does not say which side has closed.
 */
function isBrokenOff({ request, response, url }: Exchange, reason: unknown): boolean {
  if (request.httpVersionMajor > 1 || !request.complete) return false;
  if (reason === undefined && isMeantToWait(url, request.headers)) return false;
  const { readableEnded, errored } = request.socket;
  return !readableEnded && (errored === null || errored === response.errored);
}

/** A good status is no sign if the body may hide an error, or if either side may have cut an answer of HTTP/2 short. */
function hasUnknownOutcome({ isUnknown, refusal, request, response, url }: Exchange): boolean {
  if (response.statusCode >= 300 || refusal !== undefined) return false;
  return isUnknown || (request.httpVersionMajor > 1 && !response.writableEnded && !isMeantToWait(url, request.headers));
}
