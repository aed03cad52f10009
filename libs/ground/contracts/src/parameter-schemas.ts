/** OpenAPI schemas of query parameters. Each describes the plain form; services may take more, such as other cases. */
import { z } from 'zod';
import { nodeIdSchema, serviceSchema } from './identity.js';

const patternOf = (schema: z.ZodType): string => (z.toJSONSchema(schema).pattern ?? '').slice(1, -1);
const several = (one: string): object => ({ type: 'string', pattern: `^(${one})(,(${one}))*$` });

export const PARAMETER_SCHEMAS = {
  whole: (minimum: number, maximum = Number.MAX_SAFE_INTEGER): object => ({ type: 'integer', minimum, maximum }),
  text: (maxLength: number): object => ({ type: 'string', minLength: 1, maxLength }),
  /** One or several of the words, after commas. */
  words: (words: readonly string[]): object => several(words.join('|')),
  /** A form that the description of the parameter explains. */
  form: (format: 'moment' | 'go-duration' | 'cursor' | 'event-id'): object => ({
    type: 'string',
    minLength: 1,
    format,
  }),
  service: (): object => ({ type: 'string', pattern: `^${patternOf(serviceSchema)}$` }),
  services: (): object => several(patternOf(serviceSchema)),
  nodeId: (): object => ({ type: 'string', pattern: `^${patternOf(nodeIdSchema)}$` }),
  nodeIds: (): object => several(patternOf(nodeIdSchema)),
};

/** OpenAPI description of a query parameter. */
export const queryParameter = (
  name: string,
  description: string,
  schema: object = { type: 'string' },
  required = false,
): object => ({
  name,
  in: 'query',
  required,
  description,
  schema,
});
