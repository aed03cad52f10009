/** The history queries in OpenAPI form. Consumers answer them, and gateways pass them on. */
import { answerOf } from './api-schemas.js';
import { memberHistorySchema, membersAtSchema, serviceHistorySchema, servicesHistorySchema } from './history.js';
import { PARAMETER_SCHEMAS } from './parameter-schemas.js';

export const HISTORY_LIMITS = { stepsMax: 120, limitMax: 1000, limitDefault: 100 } as const;

const TIME = 'ISO 8601 with zone, a date (UTC), Unix time, `now`, or an age such as `30d`';

const parameter = (
  name: string,
  description: string,
  { place = 'query', required = false, schema = PARAMETER_SCHEMAS.form('moment') } = {},
): object => ({
  name,
  in: place,
  required,
  description,
  schema,
});

const get = (operationId: string, summary: string, parameters: readonly object[], responses: object): object => ({
  get: {
    operationId,
    summary,
    tags: ['history'],
    parameters,
    responses: {
      ...responses,
      400: { description: 'A parameter is invalid, or the period has too many changes.' },
      503: { description: 'No consumer or no database answers.' },
    },
  },
});

export function historyPaths(prefix: string): Record<string, object> {
  const { stepsMax, limitMax, limitDefault } = HISTORY_LIMITS;
  const period = [
    parameter('from', `${TIME}; default: 24 hours before \`to\``),
    parameter('to', 'Like `from`; default: now'),
    parameter('steps', `Also give the period in this many equal parts; default 0`, {
      schema: PARAMETER_SCHEMAS.whole(0, stepsMax),
    }),
  ];
  const named = (description: string): object[] => [
    parameter('name', description, { place: 'path', required: true, schema: PARAMETER_SCHEMAS.nodeId() }),
    ...period,
    parameter('limit', `Items in each list; default ${limitDefault}`, { schema: PARAMETER_SCHEMAS.whole(0, limitMax) }),
  ];
  const unknown = { 404: { description: 'Nothing is stored under that name.' } };
  return {
    [`${prefix}/services`]: get('listServiceHistories', 'Availability of every service.', period, {
      200: answerOf('found', servicesHistorySchema),
    }),
    [`${prefix}/services/{name}`]: get(
      'getServiceHistory',
      'Availability, outages, members and changes of one service.',
      named('The service'),
      { 200: answerOf('found', serviceHistorySchema), ...unknown },
    ),
    [`${prefix}/members/{name}`]: get(
      'getMemberHistory',
      'Availability, outages and changes of one member.',
      named('The node id'),
      { 200: answerOf('found', memberHistorySchema), ...unknown },
    ),
    [`${prefix}/at`]: get(
      'listMembersAt',
      'Which members were up at one moment.',
      [parameter('time', TIME, { required: true })],
      { 200: answerOf('found', membersAtSchema) },
    ),
  };
}
