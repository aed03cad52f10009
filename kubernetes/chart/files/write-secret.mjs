/**
 * Creates the Secret of a release, or completes the one that exists. It never changes a value, because members hold them.
 * `TOKENS` has the roles by name, and `SECRET` the name and labels of a new Secret.
 */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';

const { env } = process;
const PASSWORDS = ['cluster-secret', 'operator-password', 'operator-salt', 'redis-password'];
const ANSWER_MS_MAX = 30_000;
/**
 * The Secret outlives a release, as the coordinators' volumes and the tokens that services hold do. Argo CD is also told
 * not to compare it, because a resource that has the release's label and is not in Git would stay OutOfSync.
 */
const KEEP = {
  'helm.sh/resource-policy': 'keep',
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
};

const host = isIPv6(env.KUBERNETES_SERVICE_HOST) ? `[${env.KUBERNETES_SERVICE_HOST}]` : env.KUBERNETES_SERVICE_HOST;
const api = env.API_URL ?? `https://${host}:${env.KUBERNETES_SERVICE_PORT}`;
const metadata = JSON.parse(env.SECRET);
const encode = (text) => Buffer.from(text).toString('base64');
const decode = (base64 = '') => Buffer.from(base64, 'base64').toString().trim();

/** Resolves with null if a GET finds nothing. */
async function request(method, path, body) {
  const token = readFileSync(`${env.API_FOLDER}/token`, 'utf8').trim();
  const response = await fetch(`${api}/api/v1/namespaces/${env.NAMESPACE}/secrets${path}`, {
    method,
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: body && JSON.stringify(body),
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  });
  if (method === 'GET' && response.status === 404) return null;
  if (!response.ok) throw new Error(`${method} of the Secret ${metadata.name} was answered with ${response.status}`);
  return response.json();
}

/** A token that the values no longer list is deleted. Keys that somebody else has added stay. */
function completed(kept, tokens) {
  const data = { ...kept };
  const listed = decode(kept.roles).split(/\s+/);
  for (const key of Object.keys(kept).filter((name) => name.endsWith('-token')))
    if (!(key.slice(0, -'-token'.length) in tokens) && listed.includes(decode(kept[key]))) delete data[key];
  for (const key of PASSWORDS) data[key] ||= encode(randomBytes(16).toString('hex'));
  for (const name of Object.keys(tokens)) data[`${name}-token`] ||= encode(randomBytes(24).toString('hex'));
  const lines = Object.entries(tokens).map(([name, roles]) => `${roles} ${decode(data[`${name}-token`])}\n`);
  return { ...data, roles: encode(lines.join('')) };
}

const found = await request('GET', `/${metadata.name}`);
const secret = found ?? { apiVersion: 'v1', kind: 'Secret', metadata };
secret.metadata.annotations = { ...secret.metadata.annotations, ...KEEP };
secret.data = completed(secret.data ?? {}, JSON.parse(env.TOKENS));
// Kubernetes refuses both requests if somebody has written in between, and the Job then starts again.
await (found === null ? request('POST', '', secret) : request('PUT', `/${metadata.name}`, secret));
console.log(`the Secret ${metadata.name} ${found === null ? 'was created' : 'keeps its values'}`);
