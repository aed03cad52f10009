/**
 * Starts one service in this process and gives a handle to end it; touches no signal and ends no process.
 *
 * Order: listen (health answers) -> build -> Nest -> HTTP routes -> message handlers -> ready. The end goes the other
 * way: not ready -> `onModuleDestroy` and `beforeApplicationShutdown` (leave) -> HTTP and message handlers close ->
 * `onApplicationShutdown` (bus, database).
 */
import type { IncomingMessage, RequestListener } from 'node:http';
import { createRequire } from 'node:module';
import { type Timers, timersIn } from '@muster/base';
import { closeEmptyFolder, type ConfigSchema, loadConfig, type TlsFiles, tlsFilesOf } from '@muster/config';
import {
  createMetrics,
  exposeReadiness,
  HealthRegistry,
  startLogging,
  startTracing,
  traceRoutes,
} from '@muster/telemetry';
import type { DynamicModule, Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import type { Logger as PinoLogger } from 'pino';
import { Counter } from 'prom-client';
import { enforce, type Gate } from './access/gate.js';
import { JoinRefusals } from './access/join-refusals.js';
import { countRefusedJoins } from './access/refused-joins.js';
import { StatedRoutes } from './access/stated-routes.js';
import { laneGate, metricsGate } from './access/token-gate.js';
import { AppErrorFilter, type Reply } from './app-error.filter.js';
import { holdBodies } from './bodies/held-bodies.js';
import { errorResponse } from './error-response.js';
import { HostModule } from './host.module.js';
import { type FrontThreads, frontTls, HttpFront, type RawHandler, type UpgradeHandler } from './http-front.js';
import type { Http2Options } from './http2/http2-connections.js';
import { readJsonBodies } from './json-bodies.js';
import { NestLogger } from './nest-logger.js';
import { serveApiDocs } from './openapi/api-docs.js';
import type { ApiDocument } from './openapi/api-document.js';
import { describeShedding } from './openapi/describe-rules.js';
import { nameOtherMethods } from './other-methods.js';
import { type HostedConfig, httpUrlOf, nodeIdOf, ownNamesOf, type ServiceHost } from './service-host.js';
import { type IsSheddable, ReadShedder } from './shedding/read-shedder.js';
import { listenFailure } from './start-failure.js';
import { watchCertificates } from './tls/watch-certificates.js';

export interface ServiceDefinition<C extends HostedConfig> {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Name of the service, such as `producer`. */
  readonly service: string;
  /** Default: the version of the workspace. */
  readonly version?: string;
  readonly schema: ConfigSchema<C>;
  /** Picks and locks a node id if none is configured. Default: all processes of the service on a host share one. */
  readonly holdNodeId?: (service: string) => { readonly nodeId: string; release(): void };
  /** Makes the root module; the port is open already, so `host.httpUrl` is final. */
  readonly build: (config: C, host: ServiceHost) => Type | DynamicModule | Promise<Type | DynamicModule>;
  /** Adds what modules cannot: microservice strategies, hooks, pipes. Strategies are started after the HTTP routes. */
  readonly configure?: (app: NestFastifyApplication, config: C, host: ServiceHost) => void | Promise<void>;
  /** Identifies callers. A service with a gate starts only if each of its routes states a rule. */
  readonly gate?: (app: NestFastifyApplication, config: C, host: ServiceHost) => Gate;
  /** Handlers that get requests before Nest. */
  readonly front?: (app: NestFastifyApplication) => FrontHandlers;
  /** Lets the port speak HTTP/2 too. */
  readonly http2?: (config: C) => Http2Options;
  /** Names the reads that wait behind all other work, and are refused under overload. Default: none. */
  readonly isSheddable?: IsSheddable;
  /** Adds to the OpenAPI document what no handler describes, such as the routes of `front`. */
  readonly describeApi?: (document: ApiDocument) => void | Promise<void>;
  /** How long in-flight requests may continue during shutdown. Milliseconds. Default: 8 s of its 10 s limit. */
  readonly requestsEndMs?: number;
}

export interface FrontHandlers {
  /** A data path: it gets each request before Nest. */
  readonly raw?: RawHandler;
  /** Whether `raw` would take this request. Only such a request reaches it by HTTP/2. Default: never. */
  readonly takes?: (request: IncomingMessage) => boolean;
  /** Whether the data path takes this request also from a page of another origin. Default: never. */
  readonly admitsForeign?: (request: IncomingMessage) => boolean;
  /** Worker threads that share the data path. */
  readonly threads?: FrontThreads;
  readonly upgrade?: UpgradeHandler;
  /** Whether an upgrade request goes to `upgrade`; otherwise it is a normal request. Default: always. */
  readonly takesUpgrade?: (request: IncomingMessage) => boolean;
}

export interface RunningService {
  readonly host: ServiceHost;
  readonly logger: PinoLogger;
  readonly app: NestFastifyApplication;
  /** Port that is listened on. */
  readonly port: number;
  /**
   * Resolves when every message handler reads. HTTP answers before, and the readiness check `subscriptions` is not ok
   * until then.
   */
  readonly subscribed: Promise<void>;
  /** Not ready -> the hooks of the application -> close. */
  close(): Promise<void>;
  /** True while `close` waits for requests, each of which has a deadline. */
  awaitsRequests(): boolean;
  /** Flushes the log within a time limit. The last step before the process ends. */
  closeLog(): Promise<void>;
}

/** Largest request body of a route that states no limit, in a service without a gate. Bytes. */
const BODY_BYTES_MAX = 16 * 1024 * 1024;

export async function startService<C extends HostedConfig>(definition: ServiceDefinition<C>): Promise<RunningService> {
  const config = loadConfig(definition.schema, { env: definition.env });
  if (config.node.dataDir !== undefined) closeEmptyFolder(config.node.dataDir);
  const tls = tlsFilesOf(config.tls ?? {});
  const front = new HttpFront(
    definition.requestsEndMs,
    frontTls(config, tls),
    config.http.idleConnectionsMax,
    definition.http2?.(config),
  );
  const port = await front.listen(config.http.host, config.http.port).catch((error: unknown) => {
    throw listenFailure(error, config.http);
  });
  const { service, holdNodeId } = definition;
  const held = config.node.id === undefined ? holdNodeId?.(service) : undefined;
  try {
    const nodeId = held?.nodeId ?? nodeIdOf(service, config);
    const running = await startBehind({ front, port, tls }, definition, config, nodeId);
    return { ...running, close: () => running.close().finally(() => held?.release()) };
  } catch (error) {
    held?.release();
    tls?.close();
    await front.close();
    throw error;
  }
}

interface Opened {
  readonly front: HttpFront;
  readonly port: number;
  readonly tls: TlsFiles | null;
}

async function startBehind<C extends HostedConfig>(
  { front, port, tls }: Opened,
  definition: ServiceDefinition<C>,
  config: C,
  nodeId: string,
): Promise<RunningService> {
  const { service, version = ownVersion() } = definition;
  const health = new HealthRegistry();
  const metrics = createMetrics({ service, nodeId, version });
  const dropped = new Counter({
    name: 'log_entries_dropped_total',
    help: 'Log entries dropped because nobody read standard output.',
    registers: [metrics],
  });
  const { logger, close: closeLog } = await startLogging(definition.env, {
    service,
    version,
    nodeId,
    ...config.log,
    onDrop: () => dropped.inc(),
  });
  const identity = { service, version, nodeId, logger, metrics };
  const tracing = await startTracing(definition.env, identity);
  const host: ServiceHost = {
    ...identity,
    httpUrl: httpUrlOf(config, port),
    health,
    joinRefusals: new JoinRefusals(),
    tracer: tracing?.tracer,
  };
  exposeReadiness(host.metrics, health);
  const unwatch = tls === null ? undefined : watchCertificates(tls, { metrics, logger });
  const gates = { whyNotScrape: metricsGate(config, host), whyNoLane: laneGate(config, host) };
  front.identify({ ...host, ownNames: ownNamesOf(config), ...gates });
  const module = await definition.build(config, host);
  const imports = [HostModule.forRoot(host, config, definition.env), module];
  const app = await createApp(front, { module: HostModule, imports }, host, timersIn(definition));
  const handlers = definition.front?.(app) ?? {};
  await addRoutes(app, definition, { config, host, hasOutside: (handlers.raw ?? handlers.upgrade) !== undefined });
  if (handlers.raw !== undefined) front.offerRaw(handlers.raw, handlers.admitsForeign, handlers.takes);
  if (handlers.upgrade !== undefined) front.offerUpgrades(handlers.upgrade, handlers.takesUpgrade);
  if (handlers.threads !== undefined) await front.shareWith(handlers.threads);
  if (definition.isSheddable !== undefined) front.shedWith(new ReadShedder(definition.isSheddable, host));
  front.openApplication();
  health.enter('running');
  const subscribed = startMessageHandlers(app, health);
  // Callers that await it get the failure; this prevents an unhandled rejection for the others.
  subscribed.catch(() => undefined);
  logger.info({ url: host.httpUrl, version, pid: process.pid }, `${service} is up`);
  return {
    host,
    logger,
    app,
    port,
    subscribed,
    close: () =>
      closeService({ app, front, health })
        .then(() => tracing?.close())
        .finally(() => (unwatch?.(), tls?.close())),
    awaitsRequests: () => front.awaitsRequests,
    closeLog,
  };
}

async function addRoutes<C extends HostedConfig>(
  app: NestFastifyApplication,
  definition: ServiceDefinition<C>,
  { config, host, hasOutside }: { readonly config: C; readonly host: ServiceHost; readonly hasOutside: boolean },
): Promise<void> {
  const routes = new StatedRoutes(app, config);
  const gate = definition.gate?.(app, config, host);
  if (gate !== undefined) {
    countRefusedJoins(app, gate, host.joinRefusals);
    enforce(app, gate, host.logger);
  }
  serveApiDocs(app, host, routes.all, async (document) => {
    await definition.describeApi?.(document);
    if (definition.isSheddable !== undefined) describeShedding(document, definition.isSheddable);
  });
  await definition.configure?.(app, config, host);
  await app.init();
  await app.getHttpAdapter().getInstance().ready();
  try {
    routes.complete(gate, hasOutside);
  } catch (error) {
    await app.close();
    throw error;
  }
}

/** All packages of the workspace carry one version. */
function ownVersion(): string {
  return (createRequire(import.meta.url)('../package.json') as { version: string }).version;
}

const noSchemas = () => (): never => {
  throw new Error('a route has a Fastify schema, which services do not compile: check its input with zod');
};

async function createApp(
  front: HttpFront,
  root: DynamicModule,
  host: ServiceHost,
  timers: Timers,
): Promise<NestFastifyApplication> {
  const adapter = new FastifyAdapter({
    bodyLimit: BODY_BYTES_MAX,
    return503OnClosing: false,
    // Fastify would give up on the hook `preClose` after 10 s, which may wait longer for requests.
    pluginTimeout: 0,
    // Handlers check their input with zod. Without compilers of ours, Fastify would load its own at every start.
    schemaController: { compilersFactory: { buildValidator: noSchemas, buildSerializer: noSchemas } },
    // The longest name of a member has 128 letters, each of which a client may percent-encode.
    routerOptions: { maxParamLength: 512 },
    // `HttpFront` answers client errors, because it exists before and after Fastify.
    clientErrorHandler: () => undefined,
    frameworkErrors: (error: Error, _request: unknown, reply: object) => {
      const { body } = errorResponse(error);
      (reply as Reply).status(body.statusCode).send(body);
    },
    serverFactory: (handler: RequestListener) => {
      front.attach(handler);
      return front.server;
    },
  });
  const app = await NestFactory.create<NestFastifyApplication>(root, adapter, {
    logger: new NestLogger(host.logger),
    abortOnError: false,
    // Nest would read forms, which any web page can send, as if they were JSON.
    bodyParser: false,
  });
  app.useGlobalFilters(new AppErrorFilter(host.logger));
  holdBodies(app, host.metrics, timers);
  readJsonBodies(app, BODY_BYTES_MAX);
  nameOtherMethods(app);
  if (host.tracer !== undefined) traceRoutes(app);
  // Closing the adapter is where Nest stops serving: after the leave of the application, before its connections close.
  adapter.getInstance().addHook('preClose', () => front.close());
  return app;
}

/** The service answers while its subscriptions are still being made, and says that it is not ready. */
async function startMessageHandlers(app: NestFastifyApplication, health: HealthRegistry): Promise<void> {
  if (app.getMicroservices().length === 0) return;
  health.register('subscriptions', () => ({ ok: false, detail: 'still being made' }));
  await app.startAllMicroservices();
  health.register('subscriptions', () => ({ ok: true }));
}

async function closeService(parts: {
  app: NestFastifyApplication;
  front: HttpFront;
  health: HealthRegistry;
}): Promise<void> {
  parts.health.enter('draining');
  parts.front.drain();
  await parts.app.close();
  await parts.front.close();
}
