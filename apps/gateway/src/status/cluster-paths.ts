/** OpenAPI description of the cluster queries, which match those of a coordinator. */
import { filterSchema, LAST_EVENT_ID, STATUS_PARAMETERS, WATCH_DETAIL } from '@muster/cluster-api';
import {
  answerOf,
  answerSchema,
  briefMessageSchema,
  clusterHistorySchema,
  clusterServicesSchema,
  clusterStatusSchema,
  CONSISTENCIES,
  consumerGroupsSchema,
  coordinatorsViewSchema,
  eventPageSchema,
  memberStatusViewSchema,
  PARAMETER_SCHEMAS,
  pastEventsSchema,
  queryParameter,
  watchMessageSchema,
  whySchema,
} from '@muster/contracts';
import { z } from 'zod';

const text = { type: 'string' };
const { whole } = PARAMETER_SCHEMAS;

const CONSISTENCY = queryParameter(
  'consistency',
  'Read consistency: by default the gateway answers from its own view; otherwise it asks a coordinator.',
  { type: 'string', enum: CONSISTENCIES },
);
const ID = { name: 'id', in: 'path', required: true, description: 'Name of a member.', schema: text };
const UNKNOWN = { 404: { description: 'no member has that name' } };
const SENSELESS = { 400: { description: 'a parameter is invalid; the message names it and its value' } };
const EVENT_PARAMETERS = [
  queryParameter('format', '`json`: a gateway gives pages only.', { type: 'string', enum: ['json'] }, true),
  queryParameter('before', 'Index before which to begin, newest first.', whole(1)),
  ...['nodeId', 'service', 'zone', 'status'].map((name) =>
    queryParameter(
      name,
      'Only events with this value, newest first; separate several with commas.',
      filterSchema(name),
    ),
  ),
  queryParameter(
    'since',
    'Index after which to begin, oldest first. Not together with `before` or a filter.',
    whole(0),
  ),
  queryParameter('limit', 'Changes on a page.', whole(1, 1000)),
];

/** `GET /cluster/routes`. */
const routesSchema = z.object({
  routes: z.array(
    z.object({
      prefix: z.string(),
      service: z.string(),
      path: z.string(),
      methods: z.array(z.string()).nullable(),
      allow: z.string(),
      from: z.enum(['built-in', 'file', 'tag']),
    }),
  ),
  members: z.array(
    z.object({
      nodeId: z.string(),
      incarnation: z.int(),
      service: z.string(),
      tier: z.string(),
      weight: z.number(),
      inflight: z.int(),
      lasting: z.int(),
      latencyMs: z.number(),
      answered: z.int(),
      unreachable: z.int(),
      broken: z.int(),
      silent: z.int(),
      failuresInARow: z.int(),
      lastFault: z.object({ text: z.string(), atUnixMs: z.int() }).nullable(),
    }),
  ),
});

interface Read {
  readonly operationId: string;
  readonly summary: string;
  readonly answer: object;
  readonly parameters?: readonly object[];
  readonly refusals?: object;
}

const read = ({ operationId, summary, answer, parameters = [], refusals = {} }: Read): object => ({
  get: {
    operationId,
    summary,
    parameters,
    responses: {
      200: answer,
      ...refusals,
      503: { description: 'this gateway knows nothing yet, or no coordinator answers' },
    },
  },
});

const memberPaths = (): Record<string, object> => ({
  '/cluster/status': read({
    operationId: 'getCluster',
    summary: 'The whole cluster as this gateway sees it, with the age of that view.',
    answer: answerOf('members by name, quorum, leader, brakes', clusterStatusSchema),
    parameters: [CONSISTENCY, ...STATUS_PARAMETERS],
    refusals: SENSELESS,
  }),
  '/cluster/members': read({
    operationId: 'listMembers',
    summary: 'All known members, ordered by name, or those that the filters name.',
    answer: answerOf('the members', z.object({ members: z.array(memberStatusViewSchema) })),
    parameters: [
      ...['service', 'status', 'zone'].map((name) =>
        queryParameter(name, 'Only members with this value; separate several with commas.', filterSchema(name)),
      ),
      CONSISTENCY,
    ],
    refusals: SENSELESS,
  }),
  '/cluster/members/{id}': read({
    operationId: 'getMember',
    summary: 'One member.',
    answer: answerOf('the member', memberStatusViewSchema),
    parameters: [ID, CONSISTENCY],
    refusals: UNKNOWN,
  }),
  '/cluster/members/{id}/why': read({
    operationId: 'explainMember',
    summary: 'Explains the status of a member: the evidence, the probes, the last verdict.',
    answer: answerOf('the evidence', whySchema),
    parameters: [ID, CONSISTENCY],
    refusals: UNKNOWN,
  }),
});

const pastPaths = (): Record<string, object> => ({
  '/cluster/events': read({
    operationId: 'listEvents',
    summary: 'What happened to members, in pages: from coordinators, and older events from where consumers store them.',
    answer: {
      description: 'a page of events',
      content: {
        'application/json': { schema: { anyOf: [pastEventsSchema, eventPageSchema].map((one) => answerSchema(one)) } },
      },
    },
    parameters: EVENT_PARAMETERS,
    refusals: SENSELESS,
  }),
  '/cluster/history': read({
    operationId: 'getHistory',
    summary: 'The number of unhealthy and of DOWN members over time.',
    answer: answerOf('the maximum in each step; null where the history is no longer kept', clusterHistorySchema),
    parameters: [queryParameter('minutes', 'How far back; 60 by default.', whole(1, 1440))],
    refusals: SENSELESS,
  }),
  '/cluster/coordinators': read({
    operationId: 'listCoordinators',
    summary: 'The coordinators, and how many of them may fail.',
    answer: answerOf('the coordinators; none where gateways share a backend', coordinatorsViewSchema),
  }),
});

export const clusterPaths = (): Record<string, object> => ({
  ...memberPaths(),
  ...pastPaths(),
  '/cluster/services': read({
    operationId: 'listServiceStates',
    summary: 'Whether each service is serving, impaired or down, and why.',
    answer: answerOf('the services, worst first', clusterServicesSchema),
    parameters: [CONSISTENCY],
    refusals: SENSELESS,
  }),
  '/cluster/groups': read({
    operationId: 'listConsumerGroups',
    summary: 'How each consumer group gets on.',
    answer: answerOf('the groups, worst first', consumerGroupsSchema),
    parameters: [queryParameter('group', 'Only this group, with its partitions.', { type: 'string' })],
  }),
  '/cluster/routes': read({
    operationId: 'listRoutes',
    summary: 'The routes of this gateway, with request counts for the members behind them.',
    answer: answerOf('the routes, and the members with their counts', routesSchema),
  }),
  '/cluster/watch': read({
    operationId: 'watchCluster',
    summary: 'A snapshot, then every change and a pulse each second, as server-sent events.',
    answer: {
      description: 'messages, named by their kind',
      content: {
        'text/event-stream': {
          schema: { anyOf: [watchMessageSchema, briefMessageSchema].map((one) => answerSchema(one)) },
        },
      },
    },
    parameters: [WATCH_DETAIL, LAST_EVENT_ID],
    refusals: SENSELESS,
  }),
});
