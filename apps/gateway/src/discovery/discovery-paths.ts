/** OpenAPI description of the Consul and Prometheus discovery routes. */
import { filterSchema } from '@muster/cluster-api';
import { PARAMETER_SCHEMAS } from '@muster/contracts';
import { CONSUL_PATHS } from './consul-answers.js';
import { TARGETS_PATH } from './serve-targets.js';

const text = { type: 'string' };
const filter = (name: string): object => ({
  name,
  in: 'query',
  required: false,
  description: `Only members with this ${name}, or one of several after commas.`,
  schema: filterSchema(name),
});

const consul = (name: string, schema: object, description = ''): object => ({
  name,
  in: 'query',
  description,
  schema,
});
const WAIT = [
  consul('index', PARAMETER_SCHEMAS.whole(0), 'The X-Consul-Index of an answer: waits until there is something newer.'),
  consul(
    'wait',
    PARAMETER_SCHEMAS.form('go-duration'),
    'How long to wait, such as 30s; 5m when left out, 10m at most.',
  ),
];
const CHOICE = [
  consul('passing', { type: 'boolean' }, 'Only instances that should get requests.'),
  consul('tag', text, 'Only instances with this tag, written NAME=VALUE; may be repeated.'),
  consul('node-meta', text, 'zone:NAME for those of one zone.'),
  consul('near', text, 'Name of a member, or _agent for this gateway: those of its zone come first.'),
];

interface Question {
  readonly operationId: string;
  readonly summary: string;
  readonly parameters: readonly object[];
  readonly answer: 'array' | 'object' | 'string';
}

/** By path. Consul's API documentation describes the fields. */
const QUESTIONS: Readonly<Record<string, Question>> = {
  '/health/service/{name}': {
    operationId: 'getConsulHealth',
    summary: 'The instances of a service with their checks; the score is the weight.',
    parameters: [...CHOICE, ...WAIT],
    answer: 'array',
  },
  '/health/checks/{name}': {
    operationId: 'getConsulChecks',
    summary: 'The checks of the instances of a service.',
    parameters: [...CHOICE, ...WAIT],
    answer: 'array',
  },
  '/health/state/{name}': {
    operationId: 'getConsulHealthState',
    summary: 'The checks in one state: passing, warning, critical, or any.',
    parameters: [...CHOICE, ...WAIT],
    answer: 'array',
  },
  '/health/node/{name}': {
    operationId: 'getConsulNodeHealth',
    summary: 'The checks of one member.',
    parameters: WAIT,
    answer: 'array',
  },
  '/catalog/service/{name}': {
    operationId: 'getConsulService',
    summary: 'The instances of a service.',
    parameters: [...CHOICE, ...WAIT],
    answer: 'array',
  },
  '/catalog/services': {
    operationId: 'getConsulServices',
    summary: 'All services with the tags of their instances.',
    parameters: WAIT,
    answer: 'object',
  },
  '/catalog/nodes': {
    operationId: 'getConsulNodes',
    summary: 'All members as nodes.',
    parameters: [...CHOICE, ...WAIT],
    answer: 'array',
  },
  '/catalog/node/{name}': {
    operationId: 'getConsulNode',
    summary: 'One member with its service; null if there is none.',
    parameters: WAIT,
    answer: 'object',
  },
  '/catalog/datacenters': {
    operationId: 'getConsulDatacenters',
    summary: 'The name of the cluster.',
    parameters: [],
    answer: 'array',
  },
  '/status/leader': {
    operationId: 'getConsulLeader',
    summary: 'Address of the coordinator that leads; empty without a quorum.',
    parameters: [],
    answer: 'string',
  },
  '/agent/self': {
    operationId: 'getConsulAgent',
    summary: 'This gateway as an agent of Consul.',
    parameters: [],
    answer: 'object',
  },
};

const SCHEMAS = {
  array: { type: 'array', items: {} },
  object: { type: 'object', nullable: true, additionalProperties: true },
  string: text,
};

const consulPaths = (): Record<string, object> =>
  Object.fromEntries(
    Object.entries(QUESTIONS).map(([path, { operationId, summary, parameters, answer }]) => [
      CONSUL_PATHS[0] + path,
      {
        get: {
          operationId,
          summary,
          tags: ['discovery'],
          parameters: [
            ...(path.includes('{name}') ? [{ name: 'name', in: 'path', required: true, schema: text }] : []),
            ...parameters,
          ],
          responses: {
            200: {
              description: 'as Consul answers; X-Consul-Index says for which change it holds',
              content: { 'application/json': { schema: SCHEMAS[answer] } },
            },
            400: { description: 'a parameter is invalid; the message names it and its value' },
            503: { description: 'this gateway knows nothing of the cluster yet, or too many clients wait' },
          },
        },
      },
    ]),
  );

/** Whether the path is an alias of a documented one. */
export const isDescribedElsewhere = (path: string): boolean => path.startsWith(`${CONSUL_PATHS[1]}/`);

export const discoveryPaths = (): Record<string, object> => ({
  ...consulPaths(),
  [TARGETS_PATH]: {
    get: {
      operationId: 'getPrometheusTargets',
      summary: 'The members as targets of Prometheus, for its http_sd_configs.',
      tags: ['discovery'],
      parameters: ['service', 'zone', 'status'].map(filter),
      responses: {
        200: {
          description: 'one group for each member that has an address and has not left',
          content: {
            'application/json': {
              schema: {
                type: 'array',
                items: {
                  type: 'object',
                  properties: {
                    targets: { type: 'array', items: text },
                    labels: { type: 'object', additionalProperties: text },
                  },
                  required: ['targets', 'labels'],
                },
              },
            },
          },
        },
        400: { description: 'a parameter is invalid; the message names it and its value' },
        503: { description: 'this gateway knows nothing of the cluster yet; Prometheus keeps what it has' },
      },
    },
  },
});
