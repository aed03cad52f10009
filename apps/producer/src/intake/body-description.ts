/** The body of `POST /logs` in OpenAPI. */
import { JSON_NESTING_MAX, logInputSchema } from '@muster/contracts';
import { requestSchema } from '@muster/service-host';
import { RECORDS_MAX } from '../publish/publish-request.js';
import { LINE_TYPES, UNPACKERS } from './received-body.js';

export const RULES = `
If one record of a request is invalid, none is taken. 202 means that the bus has them.

* A record with no other fields than those of the first schema is held to their rules. Levels may also be what common
  loggers call them (\`WARNING\`, \`ERR\`, \`50\`); without one it is \`info\`. Nested attributes get names with dots
  (\`order.id\`).
* Any other object is read as a line of a followed file is: time, level, message and service by the names that common
  loggers use, all else as attributes. \`id\` is an attribute then.
* Numbers with more digits than a double holds are kept as text.
* Lists and objects may be nested ${JSON_NESTING_MAX} levels deep.
* A body may be packed (\`Content-Encoding\`: ${Object.keys(UNPACKERS).join(', ')}); the limit on bodies holds for what is
  unpacked, too. A byte order mark names the encoding, or else \`charset\` of the \`Content-Type\`; the default is UTF-8.
  Bytes that cannot be decoded become U+FFFD, and the answer has a \`warning\`.
`.trim();

const schema = requestSchema(logInputSchema);
const own = { ...schema, required: schema.required?.filter((name) => name !== 'level') };
const line = {
  type: 'object',
  description: 'What a logger wrote, with any fields.',
  minProperties: 1,
  additionalProperties: true,
};
const item = { anyOf: [own, line] };
const json = { schema: { oneOf: [item, { type: 'array', minItems: 1, maxItems: RECORDS_MAX, items: item }] } };
const lines = { schema: { type: 'string', description: `One record per line, at most ${RECORDS_MAX}.` } };

export const LOGS_BODY = {
  required: true,
  content: { 'application/json': json, ...Object.fromEntries(LINE_TYPES.map((type) => [type, lines])) },
};
