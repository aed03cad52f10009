/**
 * The liveness, readiness and metrics endpoints, which answer in every state of a service. `/health` and
 * `/actuator/health` are for tools that expect the conventions of other systems.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { messageOf } from '@muster/base';
import type { HealthRegistry, Readiness } from '@muster/telemetry';
import type { Registry } from 'prom-client';
import type { AppError } from './app-error.js';
import { errorResponse } from './error-response.js';
import { sendMetrics } from './metrics-answer.js';

export interface SelfIdentity {
  readonly service: string;
  readonly nodeId: string;
  readonly health: HealthRegistry;
  readonly metrics: Registry;
  /** Null admits a caller of `/metrics`. Default: everybody is admitted. */
  readonly whyNotScrape?: ((request: IncomingMessage) => AppError | null) | undefined;
}

export const METRICS_PATH = '/metrics';

export const SELF_PATHS: readonly string[] = [
  '/health',
  '/health/live',
  '/health/ready',
  '/actuator/health',
  '/actuator/health/liveness',
  '/actuator/health/readiness',
  METRICS_PATH,
];

/** Answers and returns true if the path is in `SELF_PATHS`. */
export function answerSelf(path: string, identity: SelfIdentity, response: ServerResponse): boolean {
  const { service, nodeId, health, metrics } = identity;
  switch (path) {
    case '/health/live': {
      const incarnation = health.currentIncarnation();
      json(response, 200, { status: 'ok', service, nodeId, ...(incarnation === null ? {} : { incarnation }) });
      return true;
    }
    case '/health':
    case '/health/ready': {
      const { ready, status, checks } = health.readiness(requestedChecks(response.req.url ?? ''));
      json(response, ready ? 200 : 503, { status, service, nodeId, checks });
      return true;
    }
    case '/actuator/health/liveness':
      json(response, 200, { status: 'UP' });
      return true;
    case '/actuator/health':
    case '/actuator/health/readiness': {
      const readiness = health.readiness();
      json(response, readiness.ready ? 200 : 503, springHealth(readiness));
      return true;
    }
    case METRICS_PATH: {
      const refusal = identity.whyNotScrape?.(response.req) ?? null;
      if (refusal === null) void answerMetrics(metrics, response);
      else refuse(response, refusal);
      return true;
    }
    default:
      return false;
  }
}

const requestedChecks = (url: string): string[] => new URLSearchParams(url.split('?')[1]).getAll('also');

/** As Spring Boot's Actuator writes it. */
const springHealth = ({ ready, status, checks }: Readiness): object => ({
  status: ready ? 'UP' : status === 'not-ready' ? 'DOWN' : 'OUT_OF_SERVICE',
  components: Object.fromEntries(
    checks.map(({ name, ok, detail }) => [
      name,
      { status: ok ? 'UP' : 'DOWN', ...(detail === undefined ? {} : { details: { detail } }) },
    ]),
  ),
});

function refuse(response: ServerResponse, refusal: AppError): void {
  const { body } = errorResponse(refusal);
  if (body.statusCode === 401) response.setHeader('WWW-Authenticate', 'Bearer');
  json(response, body.statusCode, body);
}

async function answerMetrics(metrics: Registry, response: ServerResponse): Promise<void> {
  try {
    await sendMetrics(metrics, response);
  } catch (error) {
    json(response, 500, {
      statusCode: 500,
      code: 'METRICS_FAILED',
      message: `a metric could not be read: ${messageOf(error)}`,
    });
  }
}

export function json(response: ServerResponse, statusCode: number, body: object): void {
  const text = JSON.stringify(body);
  response
    .writeHead(statusCode, {
      'Content-Type': 'application/json; charset=utf-8',
      'Content-Length': Buffer.byteLength(text),
      'Cache-Control': 'no-store',
    })
    .end(text);
}
