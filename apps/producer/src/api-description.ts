/** Request bodies and responses for `/docs` that Nest cannot infer. Loaded on the first request for the document. */
import { answerOf, JSON_NESTING_MAX, logInputSchema, logsAcceptedSchema, PARAMETER_SCHEMAS } from '@muster/contracts';
import type { ApiDocument } from '@muster/service-host';
import { z } from 'zod';
import { ITEMS_MAX, LINES_MAX } from './intake/items.js';
import { LINE_TYPES, PROTOBUF_TYPE, UNPACKERS } from './intake/received-body.js';

const RULES = `
If one record of a request is invalid, none is taken. 202 means that the bus has them.

* A record with no other fields than those of the first schema is held to their rules. Levels may also be what common
  loggers call them (\`WARNING\`, \`ERR\`, \`50\`); without one it is \`info\`. Nested attributes get names with dots
  (\`order.id\`).
* Any other object is read as a line of a followed file is: time, level, message and service by the names that common
  loggers use, all else as attributes. \`id\` is an attribute then.
* Numbers with more digits than a double holds are kept as text.
* Lists and objects may be nested ${JSON_NESTING_MAX} levels deep.
* A body may be packed (\`Content-Encoding\`: ${Object.keys(UNPACKERS).join(', ')}); the limit on bodies holds for what is
  unpacked, too. \`charset\` of the \`Content-Type\` is believed; without it UTF-8, UTF-16 and Windows-1252 are recognised.
`.trim();

/** See `ProducerStats`. */
const statsSchema = z.object({
  produced: z.int(),
  acknowledged: z.int(),
  failed: z.int(),
  ratePerSecond: z.number(),
  file: z.object({ path: z.string(), offset: z.int(), lagBytes: z.int(), fault: z.string().nullable() }).nullable(),
});

export function describeProducerApi(document: ApiDocument): void {
  const schema = z.toJSONSchema(logInputSchema, { target: 'openapi-3.0', io: 'input' });
  const own = { ...schema, required: schema.required?.filter((name) => name !== 'level') };
  const line = { type: 'object', description: 'What a logger wrote, with any fields.', additionalProperties: true };
  const item = { anyOf: [own, line] };
  const json = { schema: { oneOf: [item, { type: 'array', minItems: 1, maxItems: ITEMS_MAX, items: item }] } };
  const lines = { schema: { type: 'string', description: `One record per line, at most ${LINES_MAX}.` } };
  document.paths['/logs'] = {
    post: {
      operationId: 'sendLogs',
      summary: 'Accepts log records.',
      description: RULES,
      parameters: [
        {
          name: 'service',
          in: 'query',
          required: false,
          description: 'Service of the records that name none.',
          schema: PARAMETER_SCHEMAS.service(),
        },
      ],
      requestBody: {
        required: true,
        content: { 'application/json': json, ...Object.fromEntries(LINE_TYPES.map((type) => [type, lines])) },
      },
      responses: {
        202: answerOf('The bus has every record; `ids` in the order of the request.', logsAcceptedSchema),
        400: { description: 'A record is at fault, named by index, field and value; nothing was accepted.' },
        413: { description: 'A record is too large, or the body is, before or after decompression.' },
        415: { description: 'The content type is not JSON, or the encoding is unknown.' },
        503: {
          description: 'The bus is unavailable or full; some records may be stored. Retry after Retry-After.',
        },
        504: {
          description:
            'The bus did not answer in time: it may or may not have stored the records; send them again with ids of their own.',
        },
      },
    },
  };
  document.paths['/v1/logs'] = {
    post: {
      operationId: 'sendOtlpLogs',
      summary: 'Accepts log records by OTLP/HTTP.',
      description: 'The body is an `ExportLogsServiceRequest`. If one record is invalid, none is taken.',
      requestBody: {
        required: true,
        content: {
          [PROTOBUF_TYPE]: { schema: { type: 'string', format: 'binary' } },
          'application/json': { schema: { type: 'object', additionalProperties: true } },
        },
      },
      responses: {
        200: answerOf('The bus has every record. A request in protobuf gets an empty body.', z.object({})),
        400: { description: 'The body cannot be read as OTLP logs.' },
        413: { description: 'The request is too large: send smaller batches.' },
        415: { description: 'The content type or the encoding is unknown.' },
        503: { description: 'The bus is unavailable or full: try again after Retry-After.' },
        504: { description: 'The bus did not answer in time: it may or may not have stored the records.' },
      },
    },
  };
  document.paths['/stats'] = {
    get: {
      operationId: 'getStats',
      summary: 'Records made, acknowledged and failed since the start.',
      responses: { 200: answerOf('counts', statsSchema) },
    },
  };
}
