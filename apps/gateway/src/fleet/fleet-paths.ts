/** OpenAPI description of the fleet routes, repeated for both path prefixes. */
import { answerOf, fleetHealthSchema } from '@muster/contracts';
import { FLEET_PATHS } from './fleet-prefixes.js';

interface Described {
  /** In camel case; the second path gets a name of its own, because ids are unique. */
  readonly operationId: string;
  readonly summary: string;
  readonly parameters?: readonly object[];
  readonly responses: Readonly<Record<number, object>>;
}

const json = (description: string, schema: object): object => ({
  description,
  content: { 'application/json': { schema } },
});
const text = { type: 'string' };
const object = (properties: Readonly<Record<string, object>>, optional: readonly string[] = []): object => ({
  type: 'object',
  properties,
  required: Object.keys(properties).filter((name) => !optional.includes(name)),
});

const HEALTH = object(
  {
    status: { type: 'string', enum: ['healthy', 'unhealthy'] },
    node_id: text,
    reason: text,
    backend: object({ type: text, error: text }),
  },
  ['reason', 'backend'],
);

const number = { type: 'integer' };
const flag = { type: 'boolean' };
const list = (items: object): object => ({ type: 'array', items });
const oneOf = (...words: readonly string[]): object => ({ type: 'string', enum: words });

const NODE = object({
  node_id: text,
  hostname: text,
  port: number,
  status: oneOf('active', 'inactive'),
  last_heartbeat: text,
  url: text,
});
const STATUS = object({
  enabled: flag,
  node_id: text,
  backend: oneOf('coordinators', 'redis', 'sqlite', 'file'),
  total_nodes: number,
  active_nodes: number,
  inactive_nodes: number,
  nodes: list(NODE),
});
const REFUSED = {
  401: { description: 'the gateway has users or tokens, and the caller is not signed in' },
  403: { description: 'the token lacks the role viewer' },
};

const ROUTES: Readonly<Record<string, Described>> = {
  health: {
    operationId: 'getClusterHealth',
    summary: 'Whether this gateway should get requests: for load balancers, without a token.',
    responses: {
      200: json('it can route; `backend` reports an outage of the backend', HEALTH),
      503: json('it drains or cannot route, as `reason` says', HEALTH),
    },
  },
  status: {
    operationId: 'getClusterStatus',
    summary: 'All gateways of the fleet, active or not. Times are UTC.',
    responses: { 200: json('the fleet', STATUS), ...REFUSED },
  },
  nodes: {
    operationId: 'getClusterNodes',
    summary: 'The gateways that are active.',
    responses: { 200: json('the active gateways', object({ nodes: list(NODE) })), ...REFUSED },
  },
  'health-check': {
    operationId: 'runClusterHealthCheck',
    summary: 'Checks backend, gateways, shared data and failover now. Times are UTC.',
    parameters: [
      {
        name: 'fresh',
        in: 'query',
        required: false,
        description: '`false` for the newest result, with the time of it; else the check is run now.',
        schema: { type: 'string', enum: ['true', 'false'] },
      },
    ],
    responses: { 200: answerOf('what was found', fleetHealthSchema), ...REFUSED },
  },
  'sync/{probe}': {
    operationId: 'getClusterSync',
    summary: 'Whether this gateway reads what another one wrote for its health check.',
    parameters: [{ name: 'probe', in: 'path', required: true, schema: text }],
    responses: { 200: json('what it reads', object({ node_id: text, found: flag, index: number })) },
  },
};

export const fleetPaths = (): Record<string, object> =>
  Object.fromEntries(
    FLEET_PATHS.flatMap((base, at) =>
      Object.entries(ROUTES).map(([path, { operationId, ...described }]) => [
        `/${base}/${path}`,
        { get: { operationId: at === 0 ? operationId : `${operationId}OfFleet`, tags: ['fleet'], ...described } },
      ]),
    ),
  );
