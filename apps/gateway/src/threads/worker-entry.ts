/** The program of a proxy thread. See `proxy-threads.ts`. */
import 'reflect-metadata';
import type { Socket } from 'node:net';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import type { Logger } from '@muster/contracts';
import { startThreadFront } from '@muster/service-host';
import { Registry } from 'prom-client';
import { Proxy } from '../proxy/proxy.js';
import { http2Of, proxySettings } from '../proxy/proxy-settings.js';
import type { OnReachability } from '../proxy/reachability.js';
import { builtInRoutes } from '../routes/route.js';
import { RouteTable } from '../routes/route-table.js';
import { Calls } from './calls.js';
import type { MainThread, ProxyThread, ThreadSetup } from './protocol.js';
import { threadCallers } from './thread-callers.js';

type Main = Calls<MainThread, ProxyThread>;

/** Members whose failures are remembered. The main thread notices the recovery of others by its probes. */
const FAILING_MAX = 1000;
const FINDINGS_EVERY_MS = 250;

async function serve(main: Main, { config, env, identity, shared, places }: ThreadSetup): Promise<void> {
  const metrics = new Registry();
  const logger = loggerVia(main);
  const routes = { table: new RouteTable([], builtInRoutes(config.access)), close: () => {} };
  let viewAsOfMs = Number.NEGATIVE_INFINITY;
  const proxy = new Proxy({
    ...proxySettings(config, places, logger),
    routes,
    shared,
    callers: threadCallers(config, (lookup) => main.ask('signedIn', lookup)),
    viewAgeMs: () => performance.now() - viewAsOfMs,
    onReachability: waysVia(main),
    metrics,
    logger,
  });
  const front = await startThreadFront({
    config,
    env,
    host: { ...identity, metrics, logger },
    http2: http2Of(config),
    takes: (request) => proxy.takes(request),
    handle: (request, response) => proxy.handle(request, response),
    admitsForeign: (request) => proxy.admitsForeign(request),
    upgrade: (request, stream, head) => proxy.upgrade(request, stream as Socket, head),
    toMain: (relayed) => main.notify('relay', relayed, relayed.port),
  });
  reportFindings(main, proxy);
  main.serve({
    ...front,
    setRoutes: (all) => void (routes.table = new RouteTable(all)),
    setView: ({ members, brakes }) => proxy.update(members, brakes),
    setViewAge: (ageMs) => void (viewAsOfMs = performance.now() - ageMs),
    metricNames: () => metrics.getMetricsAsArray().map(({ name }) => name),
    metric: (name) => metrics.getSingleMetric(name)?.get(),
    members: () => proxy.currentReport().members,
    callCounts: () => proxy.callCounts(),
    closeUpgrades: () => proxy.closeUpgrades(),
  });
}

/** Sends nothing while there is nothing to report. */
function reportFindings(main: Main, proxy: Proxy): void {
  let hadAny = false;
  setInterval(() => {
    const findings = proxy.findings();
    const unserved = proxy.unserved.reports(performance.now());
    const shed = proxy.shed.reports(performance.now());
    const hasAny = findings.length + unserved.length + shed.length > 0;
    if (hadAny || hasAny) main.notify('reportFindings', { findings, unserved, shed });
    hadAny = hasAny;
  }, FINDINGS_EVERY_MS).unref();
}

function loggerVia(main: Main): Logger {
  const at = (level: keyof Logger) => (facts: object, message: string) => main.notify('log', { level, facts, message });
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}

/** Reports failures and the first success after one, so that an ordinary request costs no message. */
function waysVia(main: Main): OnReachability {
  const failing = new Set<string>();
  return (member, way) => {
    if (way === 'open' && !failing.delete(member.nodeId)) return;
    if (failing.size >= FAILING_MAX) failing.clear();
    if (way !== 'open') failing.add(member.nodeId);
    main.notify('reportReachability', { member, way });
  };
}

void serve(new Calls(parentPort as MessagePort), workerData as ThreadSetup);
