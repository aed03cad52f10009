/**
 * Serves Consul's service queries from the view. The API is under `/v1`, where clients expect it, unless an operator's
 * route takes that prefix. It is also under a reserved path, for clients with a configurable prefix.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { readQuery } from '@muster/discovery';
import { allow, AppError } from '@muster/service-host';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { BlockingQueries } from './blocking-queries.js';
import { type AnswerParts, answersOf, CONSUL_PATHS } from './consul-answers.js';

export interface ConsulParts extends AnswerParts {
  readonly waiting: BlockingQueries;
  readonly cluster: string;
}

/** Treats `X-Consul-Token` as a bearer token, on the routes of this API. */
export function takeConsulToken(route: string, headers: IncomingHttpHeaders): void {
  const token = headers['x-consul-token'];
  if (typeof token === 'string' && token !== '' && CONSUL_PATHS.some((path) => route.startsWith(`${path}/`)))
    headers.authorization ??= `Bearer ${token}`;
}

/** To be called before the application starts. */
export function serveConsul(app: NestFastifyApplication, parts: ConsulParts): void {
  const { catalogue, waiting } = parts;
  const datacenter = datacenterOf(parts.cluster);
  const server = app.getHttpAdapter().getInstance();
  for (const base of CONSUL_PATHS)
    for (const [path, { waitsFor, body }] of Object.entries(answersOf(parts, datacenter)))
      server.get<{ Params: { name?: string } }>(
        base + path,
        allow('reader'),
        async ({ url, params: { name = '' }, raw }, reply) => {
          const read = readQuery(new URL(url, 'http://gateway').searchParams, datacenter);
          if (read.kind === 'refused') throw new AppError('QUERY_INVALID', read.reason, { statusCode: 400 });
          const { query } = read;
          const service = waitsFor === 'service' ? name : null;
          if (waitsFor !== 'nothing') await waiting.until({ service, ...query, request: raw });
          const listing = catalogue.listing();
          const { hasQuorum, ageMs } = catalogue.vouched();
          return reply
            .headers({
              'X-Consul-Index': String(listing.changes.of(service)),
              'X-Consul-KnownLeader': String(hasQuorum),
              // Clients refuse a fraction.
              'X-Consul-LastContact': String(Math.round(ageMs)),
              'X-Consul-Effective-Consistency': 'stale',
            })
            .type('application/json')
            .send(JSON.stringify(body({ listing, query, name })));
        },
      );
}

/** Replaces characters that a datacenter name may not contain. */
const datacenterOf = (cluster: string): string => cluster.replaceAll(/[^\w-]/g, '-').toLowerCase();
