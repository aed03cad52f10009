/**
 * Writes docs/api/SERVICE.json, the OpenAPI document of each service, as the service itself gives it, and topics.json,
 * the AsyncAPI document. `--check` fails when one is not up to date, so that a change of the API is seen in review.
 *
 * Also fails when an operation has no id, or an answer no schema: a client made from the document would have no name or
 * no type for it. Starts each service alone, on a loopback port and without a bus. Needs a build.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { faultsOfDocument, topicsDocument } from './asyncapi/document.mjs';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '..');
const folder = join(root, 'docs', 'api');
const SERVICES = ['coordinator', 'gateway', 'producer', 'consumer'];
/** Enough for a busy machine; a longer start is a hang. */
const START_MS_MAX = 180_000;

const freePort = () =>
  new Promise((done, fail) => {
    const server = createServer().on('error', fail);
    server.listen(0, '127.0.0.1', () => {
      const { port } = server.address();
      server.close(() => done(port));
    });
  });

/** The service must not inherit the developer's settings. */
const inherited = Object.fromEntries(
  Object.entries(process.env).filter(
    ([name]) => !name.startsWith('MUSTER_') && !['KAFKA_BROKERS', 'DATABASE_URL', 'REDIS_URL'].includes(name),
  ),
);

async function documentOf(service) {
  const program = join(root, 'apps', service, 'dist', 'main.js');
  if (!existsSync(program)) throw new Error(`${program} is missing: run npm run build first`);
  const data = mkdtempSync(join(tmpdir(), `muster-api-${service}-`));
  const [port, raftPort] = [await freePort(), await freePort()];
  const child = spawn(process.execPath, [program], {
    env: {
      ...inherited,
      MUSTER_NODE_ID: `${service}-1`,
      MUSTER_NODE_DATA_DIR: data,
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: String(port),
      MUSTER_BUS_URL: `embedded:${join(data, 'nobody.sock')}`,
      MUSTER_CLUSTER_COORDINATORS: 'http://127.0.0.1:1',
      MUSTER_LOG_LEVEL: 'error',
      ...(service === 'coordinator'
        ? { MUSTER_RAFT_HOST: '127.0.0.1', MUSTER_RAFT_PORT: String(raftPort), MUSTER_RAFT_EXPECT: '1' }
        : {}),
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (said = (said + chunk).slice(-4000)));
  const exited = new Promise((done) => child.on('exit', done));
  try {
    for (const untilMs = performance.now() + START_MS_MAX; ;) {
      const answer = await fetch(`http://127.0.0.1:${port}/docs-json`).catch(() => null);
      if (answer?.ok) return await answer.json();
      if (child.exitCode !== null || performance.now() > untilMs)
        throw new Error(`the ${service} gave no document:\n${said}`);
      await new Promise((wake) => setTimeout(wake, 100));
    }
  } finally {
    child.kill('SIGKILL');
    await exited;
    rmSync(data, { recursive: true, force: true });
  }
}

function faultsOf(service, { paths }) {
  const faults = [];
  const ids = new Map();
  for (const [path, operations] of Object.entries(paths))
    for (const [method, { operationId, responses = {} }] of Object.entries(operations)) {
      const what = `${service}: ${method.toUpperCase()} ${path}`;
      if (operationId === undefined) faults.push(`${what} has no operationId`);
      else if (ids.has(operationId)) faults.push(`${what} has the operationId of ${ids.get(operationId)}`);
      ids.set(operationId, `${method.toUpperCase()} ${path}`);
      for (const [status, { content, headers }] of Object.entries(responses)) {
        const isEmpty = headers?.['content-length']?.schema?.maximum === 0;
        const hasNoBody = isEmpty || method === 'head' || status === '204' || status.startsWith('3');
        if (!hasNoBody && !Object.values(content ?? {}).some(({ schema }) => schema !== undefined))
          faults.push(`${what} has no schema for its answer ${status}`);
      }
    }
  return faults;
}

/** Without the version: it changes with each release, and the API does not. */
const written = (document) => `${JSON.stringify({ ...document, info: { ...document.info, version: '' } }, null, 2)}\n`;

// Wait for all even if one fails, so that each stops its process.
const results = await Promise.allSettled(SERVICES.map(async (service) => [service, await documentOf(service)]));
const failure = results.find(({ status }) => status === 'rejected');
if (failure !== undefined) throw failure.reason;
const documents = results.map(({ value }) => value);
const topics = `${JSON.stringify(await topicsDocument(), null, 2)}\n`;
const faults = [
  ...documents.flatMap(([service, document]) => faultsOf(service, document)),
  ...(await faultsOfDocument(topics)),
];
const texts = [...documents.map(([service, document]) => [service, written(document)]), ['topics', topics]];
if (process.argv.includes('--check')) {
  for (const [name, text] of texts) {
    const file = join(folder, `${name}.json`);
    if (!existsSync(file) || readFileSync(file, 'utf8') !== text)
      faults.push(`docs/api/${name}.json is not what the code says: run npm run docs:api and commit it`);
  }
} else if (faults.length === 0) {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of texts) writeFileSync(join(folder, `${name}.json`), text);
}
for (const fault of faults) console.error(fault);
if (faults.length === 0) console.log(`docs/api: ${SERVICES.length} services, and the topics`);
process.exitCode = faults.length === 0 ? 0 : 1;
