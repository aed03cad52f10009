/**
 * The data path: takes a request from the raw server, matches its route, authorises the caller and forwards it. Runs in
 * front of Nest, which would parse and rewrite bodies.
 */
import { type IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Brake, ErrorBody, MemberStatusView } from '@muster/contracts';
import { listTakenNames, nameMembers } from '@muster/membership';
import { type Finding, routeName, type Ticket } from '@muster/routing';
import {
  type AnonymousCheck,
  AppError,
  errorResponse,
  isGrpcCall,
  letFinish,
  liftRequestTimeout,
  whileAllowed,
  whyForeign,
} from '@muster/service-host';
import type { Registry } from 'prom-client';
import type { Caller, Callers } from '../access/caller.js';
import { forwardedFilter } from '../access/forwarded.js';
import { whyNotAllowed } from '../access/may-call.js';
import { withoutOwnCookies } from '../access/own-cookies.js';
import { closedTo, type Route, takesGrpc } from '../routes/route.js';
import type { RouteTable } from '../routes/route-table.js';
import type { RouteSource } from '../routes/route-source.js';
import { signInFor } from '../sign-in/next-target.js';
import { type CallCount, CallTally } from './call-tally.js';
import { atEndOfTurn } from './end-of-turn.js';
import { Gate, type GateLimits, type Shortage } from './gate.js';
import { upgradeHead } from './headers.js';
import { Occupancy, type SharedCounts } from './occupancy.js';
import { passAt } from './pass-at.js';
import type { RequestContext } from './request-context.js';
import { ProxyMetrics } from './proxy-metrics.js';
import { RefusalPace } from './refusal-pace.js';
import {
  bodyTooLarge,
  closedService,
  ENDING,
  NO_GRPC_ROUTE,
  nobody,
  ONLY_GRPC,
  refuse,
  refuseRest,
  shed,
  unanswered,
} from './refusals.js';
import { hasBody } from './request-body.js';
import { type RoutesView, routesView } from './routes-view.js';
import { Sender, type SenderLimits, type SenderOptions, type Sent } from './sender.js';
import { ShedTally } from './shed-tally.js';
import { type AnswerKind, stopDeadlineOf } from './stop-deadline.js';
import { type TunnelLimits, Tunnels } from './tunnels.js';
import { UnservedTally } from './unserved-tally.js';

export interface ProxyOptions extends SenderOptions {
  readonly routes: Pick<RouteSource, 'table' | 'close'>;
  readonly callers: Callers;
  readonly sessionCookie: string;
  /** `accounts.proxies`. Default: none. */
  readonly proxies?: readonly string[];
  /** Host names under which browsers reach the gateway. Default: none. */
  readonly ownNames?: readonly string[];
  /** Decides about callers of the built-in routes who have no credential. Default: all are admitted. */
  readonly whyNotAnonymous?: AnonymousCheck;
  /** The gateway's own token. */
  readonly token?: () => string | undefined;
  readonly limits: SenderLimits & TunnelLimits & GateLimits;
  /** Makes the limits count the proxies of other threads too. */
  readonly shared?: SharedCounts;
  readonly metrics: Registry;
}

interface Upgrade {
  /** As the client names it, such as `websocket`. */
  readonly protocol: string;
  readonly client: Socket;
  readonly head: Buffer;
}

interface Admitted extends Pick<RequestContext, 'route' | 'path' | 'request' | 'response' | 'caller'> {
  readonly upgrade: Upgrade | null;
  readonly ticket: Ticket;
  readonly startedMs: number;
}

/** An error listener. Without one, a client that disconnects while nothing is sent would cause an uncaught error. */
const ignore = (): void => {};

/** Browsers send a CORS preflight without credentials. Any program can fake one, so it may have no body or upgrade. */
const isListedPreflight = ({ origins }: Route, request: IncomingMessage): boolean =>
  request.method === 'OPTIONS' &&
  request.headers['access-control-request-method'] !== undefined &&
  origins?.includes(request.headers.origin ?? '') === true &&
  request.headers.upgrade === undefined &&
  !hasBody(request);

/** Undefined for a relayed request: the address of its connection is that of a proxy. */
const ownAddressOf = ({ headers, socket }: IncomingMessage): string | undefined =>
  headers['x-forwarded-for'] === undefined && headers.forwarded === undefined ? socket.remoteAddress : undefined;

export class Proxy {
  readonly unserved = new UnservedTally();
  readonly shed = new ShedTally();
  private readonly gate: Gate;
  private inflightCount = 0;
  private streamCount = 0;
  private readonly refusalPace = new RefusalPace();
  private readonly calls = new CallTally();
  private readonly sender: Sender;
  private readonly metrics: ProxyMetrics;
  private readonly tunnels: Tunnels;
  private readonly dropForeignForwarded: (request: IncomingMessage) => void;
  private takenNames: ReadonlySet<string> = new Set();
  private resolved: { readonly of: RouteTable; readonly table: RouteTable } | undefined;

  constructor(private readonly options: ProxyOptions) {
    this.dropForeignForwarded = forwardedFilter(options.proxies ?? [], options.logger);
    this.sender = new Sender(options, () => this.metrics);
    this.metrics = new ProxyMetrics(options.metrics, {
      inflight: () => this.inflightCount,
      streams: () => this.streamCount,
      callPairs: () => this.calls.size,
      ejected: () => this.sender.ejected(performance.now()),
    });
    this.tunnels = new Tunnels(options.limits, options.metrics, new Occupancy(options.shared?.upgrades));
    this.gate = new Gate(options.limits, options.shared);
  }

  /** The configured routes, with the names that Muster's own services have in the current view. */
  private get table(): RouteTable {
    const { table } = this.options.routes;
    if (this.takenNames.size === 0) return table;
    if (this.resolved?.of !== table) this.resolved = { of: table, table: table.besideTeams(this.takenNames) };
    return this.resolved.table;
  }

  update(listed: readonly MemberStatusView[], brakes: readonly Brake[]): void {
    const members = nameMembers(listed);
    this.takenNames = listTakenNames(members);
    this.resolved = undefined;
    this.sender.update(members, brakes);
    this.tunnels.update(members);
    this.calls.update(members);
    this.unserved.update(members);
  }

  /** Who called which service through this thread in the last hour. */
  callCounts(): readonly CallCount[] {
    return this.calls.counts(performance.now());
  }

  /** The routes, and this gateway's statistics for their members. */
  currentReport(): RoutesView {
    const { table } = this;
    for (const route of table.routes) this.sender.know(route);
    return routesView(table.routes, this.sender.currentReport(performance.now()), this.sender.outcomes.all());
  }

  /** The members that this thread's routers consider failing or slow. */
  findings(): readonly Finding[] {
    return this.sender.findings();
  }

  /** True if the proxy handles the request. The response is sent later. */
  handle(request: IncomingMessage, response: ServerResponse): boolean {
    return this.take(request, response, null);
  }

  /** Whether the proxy answers the request. Only then may it be upgraded. It answers every gRPC call. */
  takes(request: Pick<IncomingMessage, 'method' | 'url'>): boolean {
    return isGrpcCall(request) || this.table.match(request.method ?? '', request.url ?? '/').kind !== 'not-ours';
  }

  /** Whether a page of another origin may send this request. Muster's own services never take one. */
  admitsForeign({ method = '', url = '/', headers }: IncomingMessage): boolean {
    const match = this.table.match(method, url);
    if (match.kind !== 'route' || match.route.ownService !== undefined) return false;
    return match.route.allow === 'anyone' || match.route.origins?.includes(headers.origin ?? '') === true;
  }

  /** Handles an upgrade request. `head` holds the bytes already received after it. */
  upgrade(request: IncomingMessage, client: Socket, head: Buffer): void {
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(client);
    // The HTTP server no longer handles these events on an upgraded socket.
    client.on('error', () => client.destroy()).on('drain', () => response.emit('drain'));
    response.once('finish', () => client.end());
    const protocol = request.headers.upgrade ?? '';
    if (!this.take(request, response, { protocol, client, head })) response.writeHead(404).end();
  }

  /** Closes upgraded connections. Call it while the server still listens. */
  async closeUpgrades(): Promise<void> {
    await this.tunnels.close();
  }

  private take(request: IncomingMessage, response: ServerResponse, upgrade: Upgrade | null): boolean {
    // Every request comes by here, also those for the gateway's own routes.
    this.dropForeignForwarded(request);
    const match = this.table.match(request.method ?? '', request.url ?? '/');
    const isGrpc = isGrpcCall(request);
    if (isGrpc ? match.kind !== 'route' || !takesGrpc(match.route) : match.kind === 'route' && match.route.grpc) {
      refuse(response, isGrpc ? NO_GRPC_ROUTE : ONLY_GRPC);
      return true;
    }
    switch (match.kind) {
      case 'not-ours':
        return false;
      case 'ambiguous-path':
        refuse(response, { statusCode: 400, code: 'PATH_AMBIGUOUS', message: match.reason });
        return true;
      case 'method-not-allowed':
        response.setHeader('Allow', match.allowed.join(', '));
        refuse(response, {
          statusCode: 405,
          code: 'METHOD_NOT_ALLOWED',
          message: `${request.method} is not possible here, only ${match.allowed.join(', ')}`,
        });
        return true;
      case 'route':
        this.ignoreForeignCookie(match.route, request, upgrade !== null);
        if (upgrade === null) atEndOfTurn(() => void this.pass(match, request, response, upgrade));
        else void this.pass(match, request, response, upgrade);
        return true;
    }
  }

  async close(): Promise<void> {
    this.options.routes.close();
    await this.sender.close();
  }

  /** Never rejects: nobody would be there to catch it. */
  private async pass(
    { route: matched, path }: { readonly route: Route; readonly path: string },
    request: IncomingMessage,
    response: ServerResponse,
    upgrade: Upgrade | null,
  ): Promise<void> {
    request.on('error', ignore);
    response.on('error', ignore);
    const startedMs = performance.now();
    const { route, ifUnknown } = this.narrow(matched, request);
    const { service } = route;
    try {
      // Await only if the caller needs a lookup, so that most requests continue synchronously.
      const callerLookup = route.allow === 'anyone' ? undefined : this.options.callers.caller(request);
      const caller = callerLookup instanceof Promise ? await callerLookup : callerLookup;
      if (caller === undefined && ifUnknown !== null) return refuse(response, errorResponse(ifUnknown).body);
      const refusal = this.whyRefused(route, request, caller) ?? (upgrade === null ? null : this.whyNoUpgrade(service));
      const location = refusal?.statusCode === 401 ? signInFor(request) : null;
      if (location !== null) return void response.writeHead(303, { location, 'cache-control': 'no-store' }).end();
      if (refusal !== null) return refuse(response, refusal);
      const ticket = this.gate.admit(service, routeName(request.method ?? '', request.url ?? '/'), performance.now());
      if ('reason' in ticket) {
        this.metrics.count(service, 'refused');
        const body = this.noteShed(service, ticket);
        return this.refusalPace.send(() => refuse(response, body));
      }
      this.calls.count(service, caller?.token?.name, ownAddressOf(request), startedMs);
      await this.forward({ route, path, request, response, caller, upgrade, ticket, startedMs });
    } catch (error) {
      // The caller lookup is unavailable.
      if (error instanceof AppError) return refuse(response, errorResponse(error).body);
      this.options.logger.error({ err: error, service }, 'the proxy itself failed');
      this.metrics.count(service, 'broken');
      refuse(response, this.noteShed(service, { reason: 'internal' }));
    }
  }

  private async forward(admitted: Admitted): Promise<void> {
    const { route, path, request, response, caller, upgrade, ticket, startedMs } = admitted;
    const { service } = route;
    let [isStream, wasGivenUp] = [false, false];
    let answer: AnswerKind | null = null;
    const limitMs = route.headersTimeoutMs ?? this.options.limits.headersTimeoutMs;
    letFinish(response, (stopMs) => stopDeadlineOf({ startedMs, limitMs, answer }, stopMs));
    this.inflightCount += 1;
    try {
      const context: RequestContext = {
        route,
        path,
        request,
        rawHeaders: this.options.callers.withoutProof(request.rawHeaders),
        response,
        sessionCookie: this.options.sessionCookie,
        bodyUse: {
          pauseMsMax: route.bodyTimeoutMs ?? this.options.limits.bodyTimeoutMs,
          isUsed: false,
          isTooLarge: false,
          readBytes: 0,
          bytesMax: route.bodyBytesMax ?? Number.POSITIVE_INFINITY,
          onBackPressure: () => ticket.holdBuffers(this.gate.bufferPlaces),
        },
        caller,
        passAt: passAt(route, caller, this.options.token),
        isStillAllowed: caller === undefined ? null : () => this.isStillAllowed(route, request),
        upgrade: upgrade?.protocol ?? null,
        startedMs,
        triedCount: 0,
        becomeStream: () => {
          if (!ticket.becomeStream()) return this.gate.streamShortage;
          if (!isStream) this.streamCount += 1;
          isStream = true;
          return null;
        },
        onAnswer: (kind) => {
          answer = kind;
          ticket.answered(performance.now());
        },
      };
      // Any answer may turn out to be a stream. `Tunnels` checks upgraded connections.
      if (context.isStillAllowed !== null && upgrade === null) whileAllowed(response, context.isStillAllowed);
      if (!request.complete) liftRequestTimeout(response);
      const sent = await this.sender.send(context);
      wasGivenUp = sent.kind === 'client-gone' || (sent.kind === 'unanswered' && sent.wasSent && sent.isTimeout);
      this.metrics.count(service, this.conclude(context, sent, upgrade));
    } finally {
      const nowMs = performance.now();
      ticket.end(nowMs, wasGivenUp);
      this.inflightCount -= 1;
      if (isStream) this.streamCount -= 1;
      this.metrics.seconds.observe({ service }, (nowMs - startedMs) / 1000);
    }
  }

  /** Counts a request that the gateway fails itself, and returns the answer to it. */
  private noteShed(service: string, shortage: Shortage): ErrorBody {
    this.shed.note(service, shortage, performance.now());
    return shed(service, shortage);
  }

  /** An open built-in route is closed to a request that needs a credential. `ifUnknown` is its refusal without one. */
  private narrow(route: Route, request: IncomingMessage): { route: Route; ifUnknown: AppError | null } {
    const { allow, audience } = route;
    if (allow !== 'anyone' || audience === undefined) return { route, ifUnknown: null };
    const ifUnknown = this.options.whyNotAnonymous?.(audience, request) ?? null;
    return { route: ifUnknown === null ? route : { ...route, allow: closedTo(audience) }, ifUnknown };
  }

  /**
   * A browser adds the session cookie by itself, so it proves nothing about a change that a page of another origin
   * sends. Such a page needs a token or an API key. The member still gets its own cookies, from the raw headers.
   */
  private ignoreForeignCookie({ origins }: Route, { method = '', headers }: IncomingMessage, isUpgrade: boolean): void {
    if (origins === undefined || headers.cookie === undefined) return;
    if (whyForeign({ method, headers, isUpgrade }, this.options.ownNames ?? []) !== null) delete headers.cookie;
  }

  private whyRefused(route: Route, request: IncomingMessage, caller: Caller | undefined): ErrorBody | null {
    // Authorise first, so that strangers cannot learn which services exist.
    const refusal = isListedPreflight(route, request) ? null : whyNotAllowed(route.allow, caller);
    if (refusal !== null) return refusal;
    if (route.byTag === true && !this.sender.isOpen(route.service)) {
      this.unserved.refused(route.service, false, performance.now());
      return closedService(route.service, this.sender.whyClosed(route.service));
    }
    const { bodyBytesMax = Number.POSITIVE_INFINITY } = route;
    return Number(request.headers['content-length'] ?? 0) > bodyBytesMax ? bodyTooLarge(bodyBytesMax) : null;
  }

  private async isStillAllowed({ allow }: Route, request: IncomingMessage): Promise<boolean> {
    return whyNotAllowed(allow, await this.options.callers.caller(request, { isUse: false })) === null;
  }

  private whyNoUpgrade(service: string): ErrorBody | null {
    const why = this.tunnels.whyNone();
    if (why === 'full')
      return this.noteShed(service, { reason: 'upgrades-max', limit: this.options.limits.upgradesMax });
    return why === 'ending' ? ENDING : null;
  }

  /** Sends the client any response that is still due. Returns the outcome for the metrics. */
  private conclude(context: RequestContext, sent: Sent, upgrade: Upgrade | null): string {
    const { response, route, triedCount, bodyUse } = context;
    switch (sent.kind) {
      case 'answered':
        return sent.isWhole ? `${Math.floor(sent.statusCode / 100)}xx` : 'broken';
      case 'client-gone':
        return 'client-gone';
      case 'no-room':
        refuse(response, this.noteShed(route.service, sent.shortage));
        return 'refused';
      case 'body-too-large':
        refuseRest(context.request, response, bodyTooLarge(bodyUse.bytesMax));
        return '4xx';
      case 'upgraded': {
        if (upgrade === null) throw new Error('an upgrade that nobody asked for');
        const { client, head, protocol } = upgrade;
        const { nodeId, incarnation } = sent.member;
        this.sender.lasting(sent.member, 1);
        client.once('close', () => this.sender.lasting(sent.member, -1));
        response.detachSocket(client);
        client.write(
          upgradeHead(withoutOwnCookies(sent.rawHeaders, context.sessionCookie), { nodeId, tier: sent.tier }, protocol),
          'latin1',
        );
        const member = sent.stream as Socket;
        if (head.length > 0) member.write(head);
        this.tunnels.join(
          { client, member, nodeId, incarnation, isWebSocket: /^websocket$/i.test(protocol) },
          context.isStillAllowed,
        );
        return '1xx';
      }
      case 'unanswered':
        // Every gateway has routes to Muster's own services, also in a cluster without them.
        this.unserved.refused(route.service, route.ownService === undefined, performance.now());
        refuse(response, sent.wasSent ? unanswered(sent) : nobody(route, triedCount, sent.fault));
        return '5xx';
    }
  }
}
