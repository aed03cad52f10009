/**
 * Starts the services of a build in this process, and writes their routes, metrics and flags to DATA/services.json:
 *
 *   node service-probe.mjs FOLDER DATA SERVICE…
 *
 * It hooks the libraries in which services register these, so it needs only each `main.js`. It exits explicitly,
 * because the services would keep running.
 */
import { subscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import util from 'node:util';

const [folder, data, ...services] = process.argv.slice(2);
const seen = {};
let current;
let isUp;

function listenToMetrics() {
  const { Registry } = createRequire(join(folder, 'apps', 'coordinator', 'package.json'))('prom-client');
  const { registerMetric } = Registry.prototype;
  const owners = new WeakMap();
  Registry.prototype.registerMetric = function register(metric) {
    if (!owners.has(this)) owners.set(this, current);
    seen[owners.get(this)].metrics.push(metric);
    return registerMetric.call(this, metric);
  };
}

const METRIC_TYPES = new Set(['counter', 'gauge', 'histogram', 'summary']);

/** The prom-client class that the metric is or extends. */
function typeOf(metric) {
  for (let kind = Object.getPrototypeOf(metric); kind !== null; kind = Object.getPrototypeOf(kind)) {
    const name = kind.constructor.name.toLowerCase();
    if (METRIC_TYPES.has(name)) return name;
  }
  return 'unknown';
}

const described = (metric) => ({
  name: metric.name,
  type: metric.type ?? typeOf(metric),
  labels: metric.labelNames,
  buckets: metric.upperBounds,
});

function listenToFlags() {
  const { parseArgs } = util;
  util.parseArgs = (config) => {
    Object.assign(seen[current].flags, config.options);
    return parseArgs({ ...config, args: [] });
  };
  syncBuiltinESMExports();
}

function listenToRoutes() {
  subscribe('fastify.initialization', ({ fastify }) => {
    const { routes } = seen[current];
    fastify.addHook('onRoute', ({ method, url }) => routes.push(...[method].flat().map((each) => [each, url])));
    fastify.addHook('onReady', async () => isUp(fastify));
  });
}

/** A stub coordinator that always answers 503. */
async function nobody() {
  const server = createServer((_, response) => response.writeHead(503).end());
  await new Promise((done) => server.listen(0, '127.0.0.1', done));
  return `http://127.0.0.1:${server.address().port}`;
}

listenToMetrics();
listenToFlags();
listenToRoutes();
process.env.MUSTER_CLUSTER_COORDINATORS = await nobody();
for (const service of services) {
  current = service;
  seen[service] = { metrics: [], routes: [], flags: {} };
  process.env.MUSTER_NODE_DATA_DIR = join(data, service);
  const up = new Promise((done) => (isUp = done));
  // Not awaited: the service may wait for a bus for ever.
  const main = import(pathToFileURL(join(folder, 'apps', service, 'dist', 'main.js')).href);
  const fastify = await Promise.race([up, main.then(() => up)]);
  const answer = await fastify.inject('/docs-json');
  if (answer.statusCode !== 200)
    throw new Error(`/docs-json of ${service} answers ${answer.statusCode}: ${answer.body}`);
  seen[service].api = answer.json();
}
for (const service of Object.values(seen)) service.metrics = service.metrics.map(described);
writeFileSync(join(data, 'services.json'), JSON.stringify(seen));
process.exit(0);
