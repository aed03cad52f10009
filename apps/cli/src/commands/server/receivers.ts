/** Asks a server that has started whom it notifies. */
import { jsonIn } from '@muster/base';
import type { ClusterProblems } from '@muster/contracts';
import { ClientTls, type ClientTlsOptions, exchange } from '@muster/net';

const LIMITS = { timeoutMs: 10_000, bytesMax: 32 * 1024 * 1024 };

/** The names of the receivers; null if the coordinator does not answer. Only a coordinator reads these settings. */
export async function receiversAt(url: string, secret: string, tls: ClientTlsOptions): Promise<string[] | null> {
  const options = { ...LIMITS, token: secret, tls: new ClientTls(tls).connect() };
  const answer = await exchange(`${url}/cluster/problems`, options).catch(() => null);
  const { receivers } = (jsonIn(answer?.text ?? '') ?? {}) as Partial<ClusterProblems>;
  return receivers?.map(({ name }) => name) ?? null;
}
