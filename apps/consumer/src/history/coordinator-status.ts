/** Reads the cluster status from the first coordinator that has a quorum. */
import type { IncomingMessage, RequestOptions } from 'node:http';
import { json } from 'node:stream/consumers';
import { ClientTls } from '@muster/agent';
import { coordinatorAddresses, tokenSource } from '@muster/config';
import { type ClusterStatus, clusterStatusSchema } from '@muster/contracts';
import type { ConsumerConfig } from '../config.js';
import { reasonOf } from '../database/error-facts.js';

const ANSWER_MS_MAX = 5000;

/** The returned function rejects with what each coordinator answered. */
export function coordinatorStatus(
  config: Pick<ConsumerConfig, 'access' | 'cluster' | 'tls'>,
): () => Promise<ClusterStatus> {
  const tls = new ClientTls(config.tls);
  const currentToken = tokenSource(config.access);
  return async () => {
    const token = currentToken();
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
    const faults: string[] = [];
    for (const url of await coordinatorAddresses(config.cluster.coordinators)) {
      try {
        const status = await statusAt(url, { ...tls.connect(), headers });
        if (status.hasQuorum) return status;
        faults.push(`${url}: no quorum`);
      } catch (error) {
        faults.push(`${url}: ${reasonOf(error)}`);
      }
    }
    throw new Error(faults.join('; ') || 'cluster.coordinators resolves to no address');
  };
}

async function statusAt(url: string, options: RequestOptions): Promise<ClusterStatus> {
  const { get } = url.startsWith('https:')
    ? process.getBuiltinModule('node:https')
    : process.getBuiltinModule('node:http');
  const signal = AbortSignal.timeout(ANSWER_MS_MAX);
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${url}/cluster/status`, { ...options, agent: false, signal }, resolve).on('error', reject);
  });
  const { statusCode } = response;
  if (statusCode === 200) return clusterStatusSchema.parse(await json(response));
  response.destroy();
  const remedy = statusCode === 401 || statusCode === 403 ? ': the token of this consumer needs the role viewer' : '';
  throw new Error(`answered ${statusCode}${remedy}`);
}
