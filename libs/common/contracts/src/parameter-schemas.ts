/** OpenAPI schemas of query parameters. Each describes the plain form; services may take more, such as other cases. */
import { z } from 'zod';
import { nodeIdSchema, serviceSchema } from './identity.js';

const patternOf = (schema: z.ZodType): string => (z.toJSONSchema(schema).pattern ?? '').slice(1, -1);
const several = (one: string): object => ({ type: 'string', pattern: `^(${one})(,(${one}))*$` });

const DATE = String.raw`\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])`;
const CLOCK = String.raw`([01]\d|2[0-3]):[0-5]\d`;
const MOMENTS = [
  String.raw`${DATE}(T${CLOCK}(:[0-5]\d(\.\d+)?)?(Z|[+-]${CLOCK}))?`,
  String.raw`0|\d{9,10}(\.\d+)?|\d{12,13}`,
  'now',
  String.raw`(now-|-)?\d{1,9}(\.\d+)?[smhdw]`,
];
/** `[0-9]`, because `\d` also means the digits of other scripts in some languages. */
const MOMENT = `^(${MOMENTS.join('|')})$`.replaceAll(String.raw`\d`, '[0-9]');

export const PARAMETER_SCHEMAS = {
  whole: (minimum: number, maximum = Number.MAX_SAFE_INTEGER): object => ({ type: 'integer', minimum, maximum }),
  text: (maxLength: number): object => ({ type: 'string', minLength: 1, maxLength }),
  /** One or more of the values, separated by commas. */
  words: (words: readonly string[]): object => several(words.join('|')),
  /** A form that the description of the parameter explains. */
  form: (format: 'moment' | 'go-duration' | 'cursor' | 'event-id'): object => ({
    type: 'string',
    minLength: 1,
    format,
    ...(format === 'moment' && { pattern: MOMENT }),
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
