/** Reads what the services of a cluster call. */
import type { ClusterDependencies } from '@muster/contracts';
import { getJson, type Token } from './http-json.js';

const ANSWER_MS_MAX = 3000;

/** Empty if the cluster is older, or no coordinator answers. */
export async function readDependencies(
  url: string,
  token: Token,
): Promise<Required<Pick<ClusterDependencies, 'dependencies' | 'jobServices' | 'uncounted'>>> {
  const answer = await getJson(`${url}/cluster/dependencies`, ANSWER_MS_MAX, { token }).catch(() => null);
  const { dependencies, jobServices = [], uncounted = [] } = Object(answer?.body) as Partial<ClusterDependencies>;
  return { dependencies: Array.isArray(dependencies) ? dependencies : [], jobServices, uncounted };
}
