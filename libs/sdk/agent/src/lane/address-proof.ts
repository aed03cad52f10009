/** Finds out whether an address that a gateway has named leads from here to that coordinator. */
import { jsonIn } from '@muster/base';
import { exchange, pinOf, type TlsConnectOptions } from '@muster/net';
import { fieldsOf } from '../hooks/guards.js';

/** A coordinator, as a seed has named it. */
export interface Named {
  readonly nodeId: string;
  /** This is its address as the seed has written it. */
  readonly announced: string;
  /** This is the base URL under which this machine would call that address. */
  readonly url: string;
}

export interface ProofOptions {
  readonly token: string | undefined;
  readonly tls: TlsConnectOptions;
  readonly timeoutMs: number;
  /** An attempt is given up after this time if it has no connection yet. Default: `timeoutMs`. */
  readonly connectMs?: number;
  readonly holdsProcess: boolean;
  readonly bytesMax: number;
}

/** Returns the first of the candidates at which the coordinator answers. Never rejects. */
export async function findProven(
  coordinator: Named,
  candidates: readonly string[],
  options: ProofOptions,
): Promise<string | undefined> {
  const proofs = candidates.map((url) => isAt(url, coordinator, options).catch(() => false));
  for (const [position, proof] of proofs.entries()) if (await proof) return candidates[position];
  return undefined;
}

/** The first request has no token, because another program may own the port. The second rules out another cluster. */
async function isAt(url: string, { nodeId, announced }: Named, options: ProofOptions): Promise<boolean> {
  if ((await askNodeId(url, options)) !== nodeId) return false;
  const { coordinators } = fieldsOf(jsonIn((await exchange(new URL('cluster/coordinators', url), options)).text));
  const placeOf = (address: unknown): string => String(address).replace(/^https?:/, '');
  return (
    Array.isArray(coordinators) && coordinators.some((named) => placeOf(fieldsOf(named).httpUrl) === placeOf(announced))
  );
}

async function askNodeId(url: string, options: ProofOptions): Promise<unknown> {
  const { token, tls, timeoutMs, connectMs = timeoutMs, holdsProcess, bytesMax } = options;
  const pin = pinOf(token);
  const end = new AbortController();
  let isConnected = false;
  // After a busy moment timers run before sockets are read, so a connection gets one more turn to show up.
  const giveUpConnecting = (): unknown => setImmediate(() => isConnected || end.abort());
  const limits = [setTimeout(giveUpConnecting, connectMs), setTimeout(() => end.abort(), timeoutMs)];
  for (const limit of limits) limit.unref();
  const { text } = await exchange(new URL('health/live', url), {
    tls: pin === null ? tls : { ...tls, pin },
    signal: end.signal,
    holdsProcess,
    bytesMax,
    onConnected: () => (isConnected = true),
  }).finally(() => limits.forEach(clearTimeout));
  return fieldsOf(jsonIn(text)).nodeId;
}
