/** What every service answers without Nest, as its OpenAPI document describes it. */

const text = { type: 'string' };
const objectOf = (properties: Readonly<Record<string, object>>, optional: readonly string[] = []): object => ({
  type: 'object',
  properties,
  required: Object.keys(properties).filter((name) => !optional.includes(name)),
});
const json = (description: string, schema: object): object => ({
  description,
  content: { 'application/json': { schema } },
});

const CHECKS = { type: 'array', items: objectOf({ name: text, ok: { type: 'boolean' }, detail: text }, ['detail']) };
const READINESS = objectOf({
  status: { type: 'string', enum: ['ready', 'not-ready', 'starting', 'draining'] },
  service: text,
  nodeId: text,
  checks: CHECKS,
});
const SPRING = objectOf({
  status: { type: 'string', enum: ['UP', 'DOWN', 'OUT_OF_SERVICE'] },
  components: {
    type: 'object',
    additionalProperties: objectOf({ status: text, details: { type: 'object' } }, ['details']),
  },
});

export const OWN_PATHS: Readonly<Record<string, object>> = {
  '/': {
    get: {
      operationId: 'getService',
      summary: 'Which service this is, and where to look.',
      responses: {
        200: json(
          'name, node, version and links',
          objectOf({
            service: text,
            nodeId: text,
            version: text,
            links: { type: 'object', additionalProperties: text },
          }),
        ),
      },
    },
  },
  '/health/live': {
    get: {
      operationId: 'getLiveness',
      summary: 'The process runs: service, node and incarnation.',
      responses: {
        200: json(
          'alive',
          objectOf({ status: text, service: text, nodeId: text, incarnation: { type: 'integer' } }, ['incarnation']),
        ),
      },
    },
  },
  '/health/ready': {
    get: {
      operationId: 'getReadiness',
      summary: 'Whether the service should get traffic, with every check.',
      parameters: [
        {
          name: 'also',
          in: 'query',
          description: 'A further check. With `quorum`, a coordinator is ready only while in touch with a majority.',
          schema: text,
        },
      ],
      responses: { 200: json('ready', READINESS), 503: json('starting, draining or not ready', READINESS) },
    },
  },
  '/health': {
    get: {
      operationId: 'getHealth',
      summary: 'The same as /health/ready.',
      responses: { 200: json('ready', READINESS), 503: json('not ready', READINESS) },
    },
  },
  '/actuator/health': {
    get: {
      operationId: 'getActuatorHealth',
      summary: 'The same in the form of Spring Boot; /liveness and /readiness below it as there.',
      responses: { 200: json('UP', SPRING), 503: json('DOWN or OUT_OF_SERVICE', SPRING) },
    },
  },
  '/metrics': {
    get: {
      operationId: 'getMetrics',
      summary: 'Metrics for Prometheus.',
      responses: { 200: { description: 'text format', content: { 'text/plain': { schema: text } } } },
    },
  },
};
