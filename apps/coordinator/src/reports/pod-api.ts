/** Gets one pod from Kubernetes' API server. A pod holds secrets, so no log line quotes an answer. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf, urlHost } from '@muster/base';
import type { Logger } from '@muster/contracts';
import { bearer, ClientTls, exchange, type HttpAnswer } from '@muster/net';
import type { PodAnswer, PodLookup } from '@muster/reports';
import type { PodFactsSettings } from './settings.js';

const ANSWER_MS_MAX = 2000;
const ANSWER_BYTES_MAX = 2 ** 20;
const REMEDIES = {
  refused:
    "bind a Role that may get pods there to the coordinators' service account, or take the namespace out of podFacts.namespaces",
  failed: 'check the token and the CA in podFacts.serviceAccountDir, and the network to the API server',
};

export class PodApi {
  private readonly tls: ClientTls;
  /** By namespace: the faults that were logged since a pod was last read there. */
  private readonly logged = new Map<string, readonly string[]>();

  constructor(
    private readonly settings: PodFactsSettings,
    private readonly logger: Pick<Logger, 'warn'>,
  ) {
    this.tls = new ClientTls({ caFile: join(settings.serviceAccountDir, 'ca.crt') });
  }

  /** Never rejects. */
  async get({ namespace, path }: Pick<PodLookup, 'namespace' | 'path'>): Promise<PodAnswer> {
    try {
      const { status, text } = await this.request(path);
      if (status === 404) return { result: 'missing' };
      if (status !== 200) return this.fault(namespace, status === 403 ? 'refused' : 'failed', `status ${status}`);
      const pod: unknown = JSON.parse(text);
      this.logged.delete(namespace);
      return { result: 'found', pod };
    } catch (error) {
      return this.fault(namespace, 'failed', error instanceof SyntaxError ? 'the answer is no JSON' : messageOf(error));
    }
  }

  private async request(path: string): Promise<HttpAnswer> {
    const { apiHost, apiPort, serviceAccountDir } = this.settings;
    // The kubelet rotates the token.
    const token = (await readFile(join(serviceAccountDir, 'token'), 'utf8')).trim();
    return exchange(`https://${urlHost(apiHost)}:${apiPort}${path}`, {
      headers: { ...bearer(token), accept: 'application/json' },
      tls: this.tls.connectOrThrow(),
      timeoutMs: ANSWER_MS_MAX,
      bytesMax: ANSWER_BYTES_MAX,
      holdsProcess: false,
    });
  }

  private fault(namespace: string, result: keyof typeof REMEDIES, reason: string): PodAnswer {
    const logged = this.logged.get(namespace) ?? [];
    if (!logged.includes(result)) {
      this.logged.set(namespace, [...logged, result]);
      this.logger.warn({ namespace, reason }, `pods of the namespace ${namespace} cannot be read: ${REMEDIES[result]}`);
    }
    return { result };
  }
}
