/** The part of `muster doctor` that asks which services do work that Muster does not count. */
import { plain } from '@muster/explain';
import { readDependencies } from '../../cluster-client/dependencies-client.js';
import type { Token } from '../../cluster-client/http-json.js';
import type { Finding } from '../../terminal/finding.js';

/** Such work does not fail the command, because nothing is known to be wrong with it. Default: all services. */
export async function findUncountedWork(url: string, token: Token, only?: string): Promise<Finding[]> {
  const { uncounted } = await readDependencies(url, token);
  return uncounted
    .filter(({ service }) => only === undefined || service === only)
    .map(({ service, text }) => ({
      topic: 'unseen work',
      state: 'unknown',
      text: plain(`${service}: ${text}`),
      remedy: null,
    }));
}
