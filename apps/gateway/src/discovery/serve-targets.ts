/** Serves members as Prometheus targets. Prometheus polls about once a minute. */
import { memberQuery } from '@muster/cluster-api';
import { targetGroups } from '@muster/discovery';
import { allow } from '@muster/service-host';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { Catalogue } from './catalogue.js';

export const TARGETS_PATH = '/cluster/discovery/prometheus';

/** To be called before the application starts. */
export function serveTargets(app: NestFastifyApplication, catalogue: Catalogue): void {
  const server = app.getHttpAdapter().getInstance();
  server.get(TARGETS_PATH, allow('reader'), ({ url }, reply) => {
    const isAsked = memberQuery(url);
    return reply.send(targetGroups(catalogue.instances().filter(({ member }) => isAsked(member))));
  });
}
