/** The routes about consumer groups in OpenAPI. */
import { consumerGroupsSchema, queryParameter, remedyAskedSchema, remedyTurnSchema } from '@muster/contracts';
import { body, CONSISTENCY, ERROR, json, type Paths, read } from './openapi.js';

export const groupsPaths = (): Paths => ({
  '/cluster/groups': {
    get: {
      operationId: 'listConsumerGroups',
      summary: 'How each consumer group gets on, as the leader knows it.',
      parameters: [queryParameter('group', 'Only this group, with its partitions.'), CONSISTENCY],
      responses: { 200: read('the groups, worst first', consumerGroupsSchema), 503: ERROR },
    },
  },
  '/cluster/groups/remedy': {
    post: {
      operationId: 'askForRemedyTurn',
      summary: 'For agents: may this stuck member apply its remedy now?',
      requestBody: body(remedyAskedSchema),
      responses: {
        200: json('the answer, and the time until the next turn', remedyTurnSchema),
        400: ERROR,
        503: ERROR,
      },
    },
  },
});
