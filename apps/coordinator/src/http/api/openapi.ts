/** What the descriptions of the coordinator's routes have in common: parameters, bodies and answers in OpenAPI. */
import { answerOf, CONSISTENCIES, errorBodySchema, PARAMETER_SCHEMAS, READ_HEADERS } from '@muster/contracts';
import { z } from 'zod';

export type Paths = Readonly<Record<string, object>>;

/** The headers of every read response. */
const STAMPS = {
  [READ_HEADERS.index]: {
    description: 'Everything up to this index of the log is in the answer.',
    schema: { type: 'integer' },
  },
  [READ_HEADERS.term]: { description: 'Term of the group.', schema: { type: 'integer' } },
  [READ_HEADERS.ageMs]: {
    description: 'Time since the answer was last known to be current; absent if it never was. Milliseconds.',
    schema: { type: 'integer' },
  },
  [READ_HEADERS.servedBy]: { description: 'The coordinator that answered.', schema: { type: 'string' } },
};

export const read = (description: string, schema: z.ZodType): object => ({
  ...json(description, schema),
  headers: STAMPS,
});
export const body = (schema: z.ZodType): object => ({
  required: true,
  content: { 'application/json': { schema: schemaOf(schema) } },
});
/** The schema of a request. */
export const schemaOf = (schema: z.ZodType): object => z.toJSONSchema(schema, { target: 'openapi-3.0', io: 'input' });
export const json = (description: string, schema: z.ZodType): object => answerOf(description, schema);

export const ERROR = json('What was wrong, and what to do.', errorBodySchema);
export const CONSISTENCY = {
  name: 'consistency',
  in: 'query',
  required: false,
  description:
    'Read consistency: the state of this coordinator (stale), that of the leader, or one that includes every acknowledged change (linearizable).',
  schema: { type: 'string', enum: CONSISTENCIES },
};
export const NODE_ID = { name: 'nodeId', in: 'path', required: true, schema: PARAMETER_SCHEMAS.nodeId() };
