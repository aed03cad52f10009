/**
 * Makes the secrets that services of docker-compose.yml share, before any of them starts.
 *
 *   secrets.mjs         keeps what is there, and makes what is missing
 *   secrets.mjs show    prints what a program outside of the containers needs, as lines for its environment
 *
 * A value from the environment wins. Where PostgreSQL has data already and no secret is kept, the stack is older than
 * this program: it keeps the values that were usual then, since PostgreSQL goes by the password that its data was made
 * with.
 */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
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
  if (existsSync(ACCOUNTS)) makeOperator();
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

function show() {
  const lines = {
    KAFKA_BROKERS: env.KAFKA_OUTSIDE,
    MUSTER_CLUSTER_COORDINATORS: env.COORDINATORS_OUTSIDE,
    MUSTER_CLUSTER_SECRET: kept('cluster/secret'),
    MUSTER_NODE_ADVERTISE_HOST: 'host.docker.internal',
    DATABASE_URL: databaseUrl(env.POSTGRES_OUTSIDE),
    REDIS_URL: redisUrl(env.REDIS_OUTSIDE),
  };
  for (const [name, value] of Object.entries(lines)) console.log(`${name}=${value}`);
  const password = kept('accounts/operator-password');
  if (password !== null)
    console.log(`# ${env.GATEWAY_OUTSIDE}/login takes the user "operator" with the password ${password}`);
}

if (process.argv[2] === 'show') show();
else make();
