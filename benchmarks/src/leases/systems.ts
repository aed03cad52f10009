/** One way to wait for a lease and hold it, for each system. Consul and etcd are used through their HTTP APIs. */
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { setTimeout as pause } from 'node:timers/promises';
import { Agent } from '@muster/agent';
import { Redis } from 'ioredis';
import { Client } from 'pg';

export interface Variant {
  readonly system: 'muster' | 'consul' | 'etcd' | 'redlock' | 'postgres';
  readonly label: string;
  readonly peer?: string;
  readonly urls: readonly string[];
  readonly ttlMs: number;
  readonly renewMs: number;
  /** It follows a kill at once, so each trial needs a kill of its own. */
  readonly isPrompt?: boolean;
  /** Muster's holder runs in a worker thread, for which nobody is a witness. */
  readonly hasNoWitness?: boolean;
  readonly fenced?: boolean;
  /** Consul's `LockDelay`; its default if absent. */
  readonly lockDelay?: string;
}

export interface Contest {
  readonly name: string;
  readonly onLost: () => void;
  /** Ends the renewals and closes the connections. */
  readonly signal: AbortSignal;
}

interface RedlockLock {
  extend(ttlMs: number): Promise<unknown>;
}
type Redlock = new (clients: Redis[]) => { lock(name: string, ttlMs: number): Promise<RedlockLock> };

const CONSUL_RETRY_MS = 100;

/** Resolves when this caller holds the lease. */
export function contend(variant: Variant, contest: Contest): Promise<void> {
  return { muster, consul, etcd, redlock, postgres }[variant.system](variant, contest);
}

async function muster({ urls, ttlMs, fenced }: Variant, { name, onLost, signal }: Contest): Promise<void> {
  const nodeId = `contender-${randomUUID()}`;
  const probe = { host: '127.0.0.1' };
  const agent = new Agent({ nodeId, service: 'contenders', coordinators: urls, probe, logger: false });
  signal.addEventListener('abort', () => agent.stop());
  await agent.start();
  (await agent.lease(name, { ttlMs, fenced })).signal.addEventListener('abort', onLost);
}

async function consul({ urls: [url], ttlMs, renewMs, lockDelay }: Variant, contest: Contest): Promise<void> {
  const { name, signal } = contest;
  const put = (path: string, body = {}): Promise<unknown> => ask(`${url}/v1/${path}`, 'PUT', body, signal);
  const { ID } = (await put('session/create', { TTL: `${ttlMs}ms`, LockDelay: lockDelay })) as { ID: string };
  void renew(renewMs, () => put(`session/renew/${ID}`), contest);
  while ((await put(`kv/${name}?acquire=${ID}`)) !== true) await pause(CONSUL_RETRY_MS, undefined, { signal });
}

async function etcd({ urls: [url], ttlMs, renewMs }: Variant, contest: Contest): Promise<void> {
  const post = (path: string, body: object): Promise<unknown> => ask(`${url}/v3/${path}`, 'POST', body, contest.signal);
  const { ID } = (await post('lease/grant', { TTL: ttlMs / 1000 })) as { ID: string };
  const keepAlive = async (): Promise<void> => {
    const { result } = (await post('lease/keepalive', { ID })) as { result?: { TTL?: string } };
    if (result?.TTL === undefined) throw new Error('the lease has expired');
  };
  void renew(renewMs, keepAlive, contest);
  await post('lock/lock', { name: btoa(contest.name), lease: ID });
}

async function redlock({ urls, ttlMs, renewMs }: Variant, contest: Contest): Promise<void> {
  // The package has no types.
  const Locks = createRequire(import.meta.url)('redlock') as Redlock;
  const clients = urls.map((url) => new Redis(url));
  contest.signal.addEventListener('abort', () => clients.forEach((client) => client.disconnect()));
  const locks = new Locks(clients);
  for (;;) {
    contest.signal.throwIfAborted();
    const lock = await locks.lock(contest.name, ttlMs).catch(() => null);
    if (lock !== null) return void renew(renewMs, () => lock.extend(ttlMs), contest);
  }
}

/** An advisory lock lasts as long as its connection, and is never renewed. */
async function postgres({ urls: [connectionString] }: Variant, { name, onLost, signal }: Contest): Promise<void> {
  const client = new Client({ connectionString }).on('error', onLost);
  signal.addEventListener('abort', () => void client.end());
  await client.connect();
  await client.query('SELECT pg_advisory_lock(hashtext($1))', [name]);
}

async function renew(everyMs: number, once: () => Promise<unknown>, { onLost, signal }: Contest): Promise<void> {
  try {
    for (;;) await pause(everyMs, undefined, { signal }).then(once);
  } catch {
    onLost();
  }
}

async function ask(url: string, method: string, body: object, signal: AbortSignal): Promise<unknown> {
  const answer = await fetch(url, { method, body: JSON.stringify(body), signal });
  if (!answer.ok) throw new Error(`${url} was answered with ${answer.status}: ${await answer.text()}`);
  return answer.json();
}
