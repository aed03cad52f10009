/**
 * `npm run demo`: starts Muster and three services of the example shop, breaks the shop, and prints the message. It needs
 * only Node, so the database is PGlite, and nobody buys: a purchase needs Kafka.
 */
import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const root = resolve(import.meta.dirname, '..');
const commandLine = join(root, process.argv[2]);
const shop = join(root, 'node_modules', '.cache', 'muster', 'demo');
const data = mkdtempSync(join(tmpdir(), 'muster-demo-'));
const PORTS = { muster: 9380, inbox: 9382, database: 9383, web: 9384, catalog: 9385, orders: 9386 };
const SERVICES = ['web', 'catalog', 'orders'];
const DATABASE = '@electric-sql/pglite-socket';
const DEADLINE_MS = 120_000;
const urlOf = (name) => `http://127.0.0.1:${PORTS[name]}`;
// The user's own settings could send the message to a real pager.
const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(?:MUSTER|KAFKA)_/.test(name)));
const children = new Set();
let isStopping = false;

async function stop(fault) {
  if (isStopping) return;
  isStopping = true;
  if (fault) console.error(`The demo has failed: ${fault}`);
  const ended = Promise.all([...children].map((child) => child.kill() && once(child, 'exit')));
  await Promise.race([ended, sleep(15_000)]);
  for (const child of children) child.kill('SIGKILL');
  rmSync(data, { recursive: true, force: true });
  process.exit(fault ? 1 : 0);
}

function start(name, args, env) {
  const options = { cwd: shop, env: { ...inherited, ...env }, stdio: ['ignore', 'ignore', 'pipe'] };
  const child = spawn(process.execPath, args, options);
  let errors = '';
  child.stderr.on('data', (text) => (errors = (errors + text).slice(-2000)));
  children.add(child.on('exit', () => children.delete(child) && stop(`${name} has ended.\n${errors}`)));
}

async function until(what, holds) {
  const untilMs = performance.now() + DEADLINE_MS;
  while (!(await holds().catch(() => false))) {
    if (performance.now() > untilMs) throw new Error(`${what} within ${DEADLINE_MS / 1000} s`);
    await sleep(200);
  }
}

const answers = (url) =>
  fetch(url, { signal: AbortSignal.timeout(5000) })
    .then((one) => one.text().then(() => one.ok))
    .catch(() => false);

function install() {
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'examples', 'notes', 'package.json'), 'utf8'));
  for (const name of ['src', 'package.json', 'tsconfig.json'])
    cpSync(join(root, 'examples', 'shop', name), join(shop, name), { recursive: true });
  const packages = `npm install --include=dev --prefer-offline --no-audit --no-fund ${DATABASE}@${devDependencies[DATABASE]}`;
  execSync(`${packages} && npm run build`, { cwd: shop, stdio: 'pipe', timeout: 5 * DEADLINE_MS });
}

async function startAll() {
  start('Muster', [commandLine, 'server', '--port', PORTS.muster, '--data', data], {
    // The link in the message opens without a sign-in. The server listens on loopback, and holds only the example.
    MUSTER_ACCESS_OPEN: 'true',
    MUSTER_NOTIFY_WEBHOOK_URL: urlOf('inbox'),
  });
  const require = createRequire(join(shop, 'package.json'));
  const db = await require('@electric-sql/pglite').PGlite.create();
  await db.exec(require('./dist/schema.js').SCHEMA);
  await new (require(DATABASE).PGLiteSocketServer)({ db, port: PORTS.database, maxConnections: 30 }).start();
  await until('Muster did not start', () => answers(`${urlOf('muster')}/health/ready`));
  for (const name of SERVICES)
    start(name, [commandLine, 'run', '--preload', '--service', name, '--', process.execPath, `dist/${name}.js`], {
      MUSTER_URL: urlOf('muster'),
      MUSTER_NODE_ID: `${name}-1`,
      PORT: PORTS[name],
      CATALOG_URLS: urlOf('catalog'),
      ORDERS_URLS: urlOf('orders'),
      DATABASE_URL: `postgres://postgres@127.0.0.1:${PORTS.database}/postgres`,
    });
  for (const name of SERVICES) await until(`${name} did not start`, () => fetch(`${urlOf(name)}/health`));
  return db;
}

async function browse() {
  for (;;) {
    for (const path of ['/products/7', '/orders/1']) await answers(urlOf('web') + path);
    await sleep(250);
  }
}

async function play() {
  let hasMessage = false;
  const print = async (request, response) => {
    const text = (await json(request).catch(() => undefined))?.data?.text;
    if (text && !isStopping) console.log(`\n${text}\n`);
    hasMessage ||= Boolean(text);
    response.end();
  };
  const inbox = createServer((request, response) => void print(request, response));
  await once(inbox.listen(PORTS.inbox, '127.0.0.1'), 'listening');
  console.log('Installing the example shop …');
  install();
  console.log('Starting Muster and the shop. web calls orders, and both call catalog …');
  const db = await startAll();
  void browse();
  await until('Muster did not see the calls of the shop', async () => {
    const { services } = await (await fetch(`${urlOf('muster')}/cluster/dependencies`)).json();
    return services.length === 2 && services.every(({ callers }) => callers.every(({ count }) => count >= 10));
  });
  console.log('The shop works. Now a migration renames a column, and all three services fail …');
  await db.exec('ALTER TABLE shop.products RENAME cents TO price');
  await until('no message came', () => Promise.resolve(hasMessage));
  if (!process.stdin.isTTY) return stop();
  console.log('Open that link to look around. Enter undoes the migration, and Ctrl-C ends the demo.');
  await once(process.stdin, 'data');
  await db.exec('ALTER TABLE shop.products RENAME price TO cents');
  console.log('Undone. The closing message follows in about a minute.');
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => void stop());
await play().catch((error) => stop(error.message));
