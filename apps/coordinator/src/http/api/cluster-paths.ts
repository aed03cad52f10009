/** The routes under `/cluster` in OpenAPI. */
import { filterSchema, LAST_EVENT_ID, STATUS_PARAMETERS, WATCH_DETAIL, WATCH_KNOWN } from '@muster/cluster-api';
import {
  answerSchema,
  beatSchema,
  beatsResponseSchema,
  briefMessageSchema,
  clusterEventSchema,
  clusterHistorySchema,
  clusterServicesSchema,
  clusterStatusSchema,
  coordinatorsViewSchema,
  eventPageSchema,
  knownIncarnationSchema,
  memberStatusViewSchema,
  OPERATOR_ORDERS,
  type OperatorOrder,
  operatorRequestSchema,
  operatorResultSchema,
  PARAMETER_SCHEMAS,
  pastEventsSchema,
  queryParameter,
  watchMessageSchema,
  whySchema,
} from '@muster/contracts';
import { z } from 'zod';
import { groupsPaths } from './groups-paths.js';
import { body, CONSISTENCY, ERROR, json, NODE_ID, type Paths, read, schemaOf } from './openapi.js';

const ORDERS: Readonly<Record<OperatorOrder, string>> = {
  cordon: 'Gives the node no new work, even after restarts, until it is uncordoned.',
  uncordon: 'Undoes cordon and drain.',
  drain: 'No new work for this process: it finishes what it has, and may be stopped then.',
  evict: 'Declares the process DOWN permanently; the node must restart to join again.',
  forget: 'Drops a member that is DOWN or LEFT, with its marks. Needs version 2 of the agreed state.',
};

export const clusterPaths = (): Paths => ({
  ...memberPaths(),
  ...beatPaths(),
  ...streamPaths(),
  ...overviewPaths(),
  ...groupsPaths(),
});

function memberPaths(): Paths {
  return {
    '/cluster/status': {
      get: {
        operationId: 'getCluster',
        summary: 'The agreed membership, with health score and suspicion as seen now.',
        parameters: [CONSISTENCY, ...STATUS_PARAMETERS],
        responses: { 200: read('the cluster', clusterStatusSchema), 400: ERROR, 503: ERROR },
      },
    },
    '/cluster/members': {
      get: {
        operationId: 'listMembers',
        summary: 'All known members, ordered by name, or those that the filters name.',
        parameters: [
          ...['service', 'status', 'zone'].map((name) =>
            queryParameter(name, 'Only members with this value; separate several with commas.', filterSchema(name)),
          ),
          CONSISTENCY,
        ],
        responses: {
          200: read('the members', z.object({ members: z.array(memberStatusViewSchema) })),
          400: ERROR,
          503: ERROR,
        },
      },
    },
    '/cluster/members/{nodeId}': {
      get: {
        operationId: 'getMember',
        summary: 'One member.',
        parameters: [NODE_ID, CONSISTENCY],
        responses: { 200: read('the member', memberStatusViewSchema), 404: ERROR, 503: ERROR },
      },
    },
    '/cluster/members/{nodeId}/why': {
      get: {
        operationId: 'explainMember',
        summary:
          'Explains the status of a member: the evidence, the probes, the last verdict, and what holds a verdict back.',
        parameters: [NODE_ID, CONSISTENCY],
        responses: { 200: read('the evidence', whySchema), 404: ERROR, 503: ERROR },
      },
    },
    ...Object.fromEntries(
      OPERATOR_ORDERS.map((order) => [
        `/cluster/members/{nodeId}/${order}`,
        {
          post: {
            operationId: `${order}Member`,
            summary: ORDERS[order],
            parameters: [NODE_ID],
            requestBody: body(operatorRequestSchema),
            responses: {
              200: json('the member as it is now, and the index of the change', operatorResultSchema),
              400: ERROR,
              404: ERROR,
              409: ERROR,
              503: ERROR,
            },
          },
        },
      ]),
    ),
  };
}

function beatPaths(): Paths {
  return {
    '/cluster/incarnations/{nodeId}': {
      get: {
        operationId: 'getIncarnation',
        summary: 'The incarnation known of a node; null when there is none.',
        parameters: [NODE_ID],
        responses: { 200: json('the incarnation', knownIncarnationSchema), 400: ERROR },
      },
    },
    '/cluster/beats': {
      post: {
        operationId: 'sendBeats',
        summary: 'Takes 1 to 1000 beats at any coordinator; one result per beat, in order.',
        requestBody: {
          required: true,
          content: {
            'application/json': { schema: { type: 'array', minItems: 1, maxItems: 1000, items: schemaOf(beatSchema) } },
          },
        },
        responses: { 200: json('a result for each heartbeat', beatsResponseSchema), 400: ERROR },
      },
    },
  };
}

const EVENT_FILTERS = [
  queryParameter('nodeId', 'Only events about this member, or one of several after commas.'),
  queryParameter('service', 'Only events about members of this service.'),
  queryParameter('zone', 'Only events of this zone.'),
  queryParameter('status', 'Only transitions to this status.', filterSchema('status')),
];

function streamPaths(): Paths {
  return {
    '/cluster/events': {
      get: {
        operationId: 'listEvents',
        summary: 'What happened to members, and brakes, as server-sent events; a page of them with format=json.',
        description:
          'A page goes onwards from `since`. With `before` or a filter it goes back from there, or from the newest event, and takes no `since`. A stream heeds only `since`.',
        parameters: [
          queryParameter(
            'since',
            'Index after which to begin; the header Last-Event-ID does the same.',
            PARAMETER_SCHEMAS.whole(0),
          ),
          queryParameter(
            'before',
            'Index before which to begin, newest first. With format=json only.',
            PARAMETER_SCHEMAS.whole(1),
          ),
          ...EVENT_FILTERS,
          queryParameter('format', '`json` for a page instead of a stream.'),
          queryParameter(
            'limit',
            'Changes on a page; changes that were agreed together are never cut.',
            PARAMETER_SCHEMAS.whole(1, 1000),
          ),
          { ...CONSISTENCY, description: `${CONSISTENCY.description} With format=json only.` },
        ],
        responses: {
          200: {
            description:
              'events, or a page of them. On the stream the last one of each log entry has its index as id, and `gap` comes first when some that were asked for are no longer kept',
            content: {
              'text/event-stream': { schema: answerSchema(clusterEventSchema) },
              'application/json': {
                schema: { anyOf: [eventPageSchema, pastEventsSchema].map((it) => answerSchema(it)) },
              },
            },
          },
          400: ERROR,
          503: ERROR,
        },
      },
    },
    '/cluster/watch': {
      get: {
        operationId: 'watchCluster',
        summary: 'A snapshot, then every change, and a pulse each second and whenever quorum or leader change.',
        parameters: [WATCH_DETAIL, LAST_EVENT_ID, WATCH_KNOWN],
        responses: {
          200: {
            description: 'messages, named by their kind',
            content: {
              'text/event-stream': {
                schema: { anyOf: [watchMessageSchema, briefMessageSchema].map((it) => answerSchema(it)) },
              },
            },
          },
          400: ERROR,
          503: ERROR,
        },
      },
    },
  };
}

function overviewPaths(): Paths {
  return {
    '/cluster/services': {
      get: {
        operationId: 'listServiceStates',
        summary: 'Whether each service is serving, impaired or down, and why.',
        parameters: [CONSISTENCY],
        responses: { 200: read('the services, worst first', clusterServicesSchema), 400: ERROR, 503: ERROR },
      },
    },
    '/cluster/history': {
      get: {
        operationId: 'getHistory',
        summary: 'The number of unhealthy and of DOWN members over time.',
        parameters: [
          queryParameter('minutes', 'How far back; 60 by default.', PARAMETER_SCHEMAS.whole(1, 1440)),
          CONSISTENCY,
        ],
        responses: {
          200: read('the maximum in each step; null where the history is no longer kept', clusterHistorySchema),
          400: ERROR,
          503: ERROR,
        },
      },
    },
    '/cluster/coordinators': {
      get: {
        operationId: 'listCoordinators',
        summary: 'The coordinators, and how many of them may fail, as the leader sees it.',
        parameters: [CONSISTENCY],
        responses: { 200: read('the coordinators', coordinatorsViewSchema), 503: ERROR },
      },
    },
  };
}
