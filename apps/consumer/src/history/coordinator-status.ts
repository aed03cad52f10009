/** Reads the cluster status from the first coordinator that has a quorum. */
import { coordinatorAddresses, coordinatorTls, tokenSource } from '@muster/config';
import { type ClusterStatus, clusterStatusSchema } from '@muster/contracts';
import { ClientTls, exchange, type HttpAnswer } from '@muster/net';
import type { ConsumerConfig } from '../config.js';
import { reasonOf } from '../database/error-facts.js';

const ANSWER_MS_MAX = 5000;
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

/** The returned function rejects with what each coordinator answered. */
export function coordinatorStatus(
  config: Pick<ConsumerConfig, 'access' | 'cluster' | 'tls'>,
): () => Promise<ClusterStatus> {
  const tls = new ClientTls(coordinatorTls(config));
  const currentToken = tokenSource(config.access);
  return async () => {
    const options = { token: currentToken(), timeoutMs: ANSWER_MS_MAX, bytesMax: ANSWER_BYTES_MAX };
    const faults: string[] = [];
    for (const url of await coordinatorAddresses(config.cluster.coordinators)) {
      try {
        const status = statusIn(await exchange(`${url}/cluster/status`, { ...options, tls: tls.connect() }));
        if (status.hasQuorum) return status;
        faults.push(`${url}: no quorum`);
      } catch (error) {
        faults.push(`${url}: ${reasonOf(error)}`);
      }
    }
    throw new Error(faults.join('; ') || 'cluster.coordinators resolves to no address');
  };
}

function statusIn({ status, text }: HttpAnswer): ClusterStatus {
  if (status === 200) return clusterStatusSchema.parse(JSON.parse(text));
  const remedy = status === 401 || status === 403 ? ': the token of this consumer needs the role viewer' : '';
  throw new Error(`answered ${status}${remedy}`);
}
