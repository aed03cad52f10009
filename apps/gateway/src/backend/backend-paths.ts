/** OpenAPI description of the routes that a gateway has only without coordinators. */
import { answerOf, beatsResponseSchema, knownIncarnationSchema } from '@muster/contracts';

export const backendPaths = (): Record<string, object> => ({
  '/cluster/beats': {
    post: {
      operationId: 'postBeats',
      summary: 'Beats of agents that have no direct lane.',
      responses: {
        200: answerOf('a result for each beat', beatsResponseSchema),
        400: { description: 'no array of 1 to 1000 beats' },
      },
    },
  },
  '/cluster/incarnations/{nodeId}': {
    get: {
      operationId: 'getIncarnation',
      summary: 'The known incarnation of a node, for an agent that starts.',
      parameters: [{ name: 'nodeId', in: 'path', required: true, schema: { type: 'string' } }],
      responses: { 200: answerOf('the incarnation, or null', knownIncarnationSchema) },
    },
  },
});
