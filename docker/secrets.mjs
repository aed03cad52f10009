/**
 * Makes the secrets that services of docker-compose.yml share, before any of them starts.
 *
 *   secrets.mjs         keeps what is there, makes what is missing, and fails if a published port would be unprotected
 *   secrets.mjs show    prints what a program outside of the containers needs, as lines for its environment
 *
 * A value from the environment wins. Where PostgreSQL has data already and no secret is kept, the stack is older than
 * this program: it keeps the values that were usual then, since PostgreSQL goes by the password that its data was made
 * with.
 */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';

const { env } = process;
/** Holds a volume for each circle of services that share a secret. */
const FOLDER = env.SECRETS_FOLDER ?? '/run/muster';
/** The data of PostgreSQL. The folder is closed to others as soon as there is a database in it. */
const DATABASE = env.DATABASE_FOLDER ?? '/old/postgres';
/** Of gateways: who may sign in. */
const ACCOUNTS = join(FOLDER, 'accounts');
const BYTES = 24;
const GOSSIP_KEY_BYTES = 32;
const OWNER_ONLY = 0o400;
/** For servers of other images, which are users of their own; no other service sees the volume. */
const EVERYBODY = 0o444;

const SECRETS = [
  { file: 'cluster/secret', variable: 'MUSTER_CLUSTER_SECRET', before: 'for-trying-muster-only', mode: OWNER_ONLY },
  { file: 'database/password', variable: 'POSTGRES_PASSWORD', before: 'muster', mode: EVERYBODY },
  // There was none.
  { file: 'redis/password', variable: 'REDIS_PASSWORD', before: '', mode: EVERYBODY },
];

const TOKEN_ROLES = {
  operator: 'operator,name:operator',
  agent: 'agent,name:agent',
  services: 'agent,viewer,writer,gateway,service:gateway,service:producer,service:consumer,name:services',
  metrics: 'metrics,name:prometheus',
};
/** These servers show or accept the cluster's data, and cannot ask for a token. */
const WITHOUT_LOGIN = ['kafka', 'prometheus', 'jaeger', 'loki', 'alertmanager'];
/** The passwords that everybody knows. */
const PUBLIC_PASSWORDS = { postgres: 'muster', redis: '', grafana: 'admin' };

/** The servers whose port is published beyond loopback, by the rule of access.sh. */
const exposed = (env.BINDS ?? '')
  .split(/\s+/)
  .filter((bind) => bind !== '' && !/=(127\.[\d.]+|\[?::1\]?)$/.test(bind))
  .map((bind) => bind.split('_')[0].toLowerCase());

const kept = (file) => (existsSync(join(FOLDER, file)) ? readFileSync(join(FOLDER, file), 'utf8').trim() : null);

/** Whole or not at all. */
function write(file, text, mode) {
  const path = join(FOLDER, file);
  rmSync(`${path}.new`, { force: true });
  writeFileSync(`${path}.new`, `${text}\n`, { mode });
  renameSync(`${path}.new`, path);
}

function choose({ file, variable, before }, isOld) {
  const given = env[variable] ?? '';
  if (given !== '') return { value: given, why: `is what ${variable} says` };
  const known = kept(file);
  if (known !== null) return { value: known, why: 'stays as it is' };
  if (isOld) return { value: before, why: `stays what everybody knows: choose ${variable}` };
  return { value: randomBytes(BYTES).toString('hex'), why: 'was made' };
}

function make() {
  const isOld = existsSync(DATABASE) && (statSync(DATABASE).mode & 0o077) === 0;
  for (const secret of SECRETS) {
    const { value, why } = choose(secret, isOld);
    if (kept(secret.file) !== value) write(secret.file, value, secret.mode);
    console.log(`${secret.file} ${why}`);
  }
  if (kept('gossip/key') === null) write('gossip/key', randomBytes(GOSSIP_KEY_BYTES).toString('base64'), OWNER_ONLY);
  const password = kept('redis/password');
  write('redis/redis.conf', password === '' ? '' : `requirepass ${JSON.stringify(password)}`, EVERYBODY);
  write('redis/url', redisUrl('redis:6379'), EVERYBODY);
  write('database/url', databaseUrl('postgres:5432'), EVERYBODY);
  makeTokens();
  if (existsSync(ACCOUNTS)) makeOperator();
}

/** A stack that runs open gets them too, so that its services can be given theirs before it is closed. */
function makeTokens() {
  const lines = Object.entries(TOKEN_ROLES).map(([name, roles]) => {
    const file = `access/${name}-token`;
    if (kept(file) === null) write(file, randomBytes(BYTES).toString('hex'), OWNER_ONLY);
    return `${roles} ${kept(file)}`;
  });
  write('access/roles', lines.join('\n'), OWNER_ONLY);
  write('metrics/token', kept('access/metrics-token'), EVERYBODY);
}

/** Null if the server may be published beyond loopback. */
function whyUnprotected(server) {
  const variable = `${server.toUpperCase()}_BIND`;
  const accepted = (env.PUBLISH_WITHOUT_LOGIN ?? '').split(/[\s,]+/);
  if (WITHOUT_LOGIN.includes(server) && !accepted.includes(server))
    return `${server} has no log-in, and ${variable} opens it to other machines. Remove ${variable}, or set PUBLISH_WITHOUT_LOGIN=${server} if everybody who reaches it is trusted.`;
  const passwords = {
    postgres: kept('database/password'),
    redis: kept('redis/password'),
    grafana: env.GRAFANA_PASSWORD,
  };
  if (server in passwords && passwords[server] === PUBLIC_PASSWORDS[server])
    return `everybody knows the password of ${server}, and ${variable} opens it to other machines. Remove ${variable}, or choose ${server.toUpperCase()}_PASSWORD as docker/README.md describes.`;
  return null;
}

function refuseUnprotectedPorts() {
  const reasons = exposed.flatMap((server) => whyUnprotected(server) ?? []);
  for (const reason of reasons) console.error(`Muster does not start: ${reason}`);
  if (reasons.length > 0) process.exitCode = 1;
}

/** Somebody has to be the first who signs in. */
function makeOperator() {
  const options = ['--role', 'operator', '--if-none', '--password-to', join(ACCOUNTS, 'operator-password')];
  execFileSync('muster', ['user', 'add', 'operator', ...options, '--file', join(ACCOUNTS, 'users')], {
    stdio: 'inherit',
  });
}

const login = (user, password) => (password === '' ? '' : `${user}:${encodeURIComponent(password)}@`);
const redisUrl = (address) => `redis://${login('', kept('redis/password'))}${address}`;
const databaseUrl = (address) => `postgres://${login('muster', kept('database/password'))}${address}/muster`;

/** A port that is published on every address is reached on loopback. */
const reachable = (urls = '') => urls.replaceAll('//0.0.0.0:', '//127.0.0.1:');

/** The networks of this container's interface, which it shares with the rest of the stack. */
const containerNetworks = () =>
  (networkInterfaces()[env.STACK_INTERFACE ?? ''] ?? []).filter(({ scopeid }) => !scopeid).map(({ cidr }) => cidr);

function show() {
  const isOpen = exposed.length === 0 && env.REQUIRE_TOKENS !== 'true';
  const lines = {
    KAFKA_BROKERS: env.KAFKA_OUTSIDE,
    MUSTER_CLUSTER_COORDINATORS: reachable(env.COORDINATORS_OUTSIDE),
    MUSTER_CLUSTER_SECRET: kept('cluster/secret'),
    MUSTER_TOKEN: kept('access/agent-token'),
    // For a producer or consumer on this machine, to which the containers are other machines.
    ...(isOpen && { MUSTER_ACCESS_OPEN_NETWORKS: containerNetworks().join() }),
    MUSTER_NODE_ADVERTISE_HOST: 'host.docker.internal',
    DATABASE_URL: databaseUrl(env.POSTGRES_OUTSIDE),
    REDIS_URL: redisUrl(env.REDIS_OUTSIDE),
  };
  for (const [name, value] of Object.entries(lines)) console.log(`${name}=${value}`);
  console.log(`# The operator's token is ${kept('access/operator-token')}`);
  const password = kept('accounts/operator-password');
  if (password !== null)
    console.log(`# ${reachable(env.GATEWAY_OUTSIDE)}/login takes the user "operator" with the password ${password}`);
}

if (process.argv[2] === 'show') show();
else {
  make();
  refuseUnprotectedPorts();
}
