/** What the OpenAPI descriptions of the routes below `/cluster` and `/raft` have in common. */
import {
  answerSchema,
  CONSISTENCIES,
  muteRequestSchema,
  muteResultSchema,
  silenceRequestSchema,
  silenceResultSchema,
  unsilenceRequestSchema,
  eraseTextsRequestSchema,
  eraseTextsResultSchema,
  resolveRequestSchema,
  resolveResultSchema,
  type OperatorAction,
  operatorResultSchema,
  PARAMETER_SCHEMAS,
  READ_HEADERS,
  testNotificationRequestSchema,
  testNotificationResultSchema,
} from '@muster/contracts';
import { ApiJsonBody, ApiParameters, ApiRefusals } from '@muster/service-host';
import { applyDecorators } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import type { z } from 'zod';
import { requestSchemaOf } from '../events/action-texts.js';
import { optionalParameter } from '../queries/cluster-request.js';

export const NODE_ID = { name: 'nodeId', in: 'path', required: true, schema: PARAMETER_SCHEMAS.nodeId() };

export const CONSISTENCY = optionalParameter(
  'consistency',
  'Read consistency: the view of the node that is asked (stale), that of the leader, or one that includes every acknowledged change (linearizable).',
  { type: 'string', enum: CONSISTENCIES },
);

export const UNKNOWN_MEMBER = { 404: 'No member has that name.' };

/** The content of an answer that has one of these forms. */
export const anyOf = (first: z.ZodType, ...others: readonly z.ZodType[]): { readonly schema: object } => ({
  schema: others.length === 0 ? answerSchema(first) : { anyOf: [first, ...others].map((one) => answerSchema(one)) },
});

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
  [READ_HEADERS.servedBy]: { description: 'The node that answered.', schema: { type: 'string' } },
};

/** A read that takes `consistency`, and says in its headers how fresh it is. */
export const ApiRead = (description: string, standardSchema: z.ZodType): MethodDecorator =>
  applyDecorators(
    ApiParameters(CONSISTENCY),
    ApiOkResponse({ description, standardSchema, headers: STAMPS }),
    ApiRefusals({ 503: 'This node knows nothing of the cluster yet, or no leader answers.' }),
  );

const ACTIONS: Readonly<Record<OperatorAction, string>> = {
  cordon: 'Gives the node no new work, even after restarts, until it is uncordoned.',
  uncordon: 'Undoes cordon and drain.',
  drain: 'No new work for this process: it finishes what it has, and may be stopped then.',
  evict: 'Declares the process DOWN permanently; the node must restart to join again.',
  forget: 'Drops a member that is DOWN or LEFT, with its marks. Needs version 2 of the agreed state.',
  adopt: 'Gives its service the environment that this member names. Needs version 6 of the agreed state.',
};

/** An operator action about a member. */
export const ApiAction = (action: OperatorAction): MethodDecorator =>
  applyDecorators(
    ApiOperation({ operationId: `${action}Member`, summary: ACTIONS[action] }),
    ApiParameters(NODE_ID),
    ApiJsonBody(requestSchemaOf(action)),
    ApiOkResponse({
      description: 'the member as it is now, and the index of the change',
      standardSchema: operatorResultSchema,
    }),
    ApiRefusals({
      ...UNKNOWN_MEMBER,
      409: 'The state of the member does not allow that, or the action to undo is not the latest.',
      503: 'The action was not agreed on; the message says whether it may have been carried out.',
    }),
  );

export const ApiMute = (): MethodDecorator =>
  applyDecorators(
    ApiOperation({
      operationId: 'muteProblem',
      summary: 'Sends no notifications about a key for a time, whether its problem is open yet or not.',
    }),
    ApiJsonBody(muteRequestSchema),
    ApiOkResponse({ description: 'the mute as it is now', standardSchema: muteResultSchema }),
    ApiRefusals({
      400: 'The body is invalid, or no problem can have this key; the message says which can.',
      409: 'There are too many mutes, or the cluster lacks coordinators or state version 3.',
      503: 'No leader answers.',
    }),
  );

export const ApiSilence = (): MethodDecorator =>
  applyDecorators(
    ApiOperation({
      operationId: 'beginSilence',
      summary: 'Acknowledges a problem, marks a symptom or a pattern of hosts as expected, or announces maintenance.',
    }),
    ApiJsonBody(silenceRequestSchema),
    ApiOkResponse({
      description: 'the silence, and the open problems to which it applies',
      standardSchema: silenceResultSchema,
    }),
    ApiRefusals({
      400: 'The body is invalid; the message names the pattern, time or key that cannot be read.',
      409: 'The problem or symptom is not known, there are too many silences, or the cluster lacks coordinators or state version 3.',
      503: 'No leader answers.',
    }),
  );

export const ApiUnsilence = (): MethodDecorator =>
  applyDecorators(
    ApiOperation({ operationId: 'endSilence', summary: 'Ends a silence.' }),
    ApiJsonBody(unsilenceRequestSchema),
    ApiOkResponse({
      description: 'the silence, and the open problems to which it applied',
      standardSchema: silenceResultSchema,
    }),
    ApiRefusals({
      400: 'The body is invalid.',
      409: 'No silence has this id, or the cluster lacks coordinators or state version 3.',
      503: 'No leader answers.',
    }),
  );

export const ApiResolve = (): MethodDecorator =>
  applyDecorators(
    ApiOperation({
      operationId: 'resolveProblem',
      summary: 'Resolves the problem of a failed or missed run, or of a crash at start.',
    }),
    ApiJsonBody(resolveRequestSchema),
    ApiOkResponse({ description: 'the problem is over', standardSchema: resolveResultSchema }),
    ApiRefusals({
      400: 'The body is invalid.',
      409: 'No such problem is open, or the cluster has no coordinators.',
      503: 'No leader answers.',
    }),
  );

export const ApiEraseTexts = (): MethodDecorator =>
  applyDecorators(
    ApiOperation({
      operationId: 'eraseProblemTexts',
      summary: 'Erases the reasons and the paths of routes from stored problems.',
    }),
    ApiJsonBody(eraseTextsRequestSchema),
    ApiOkResponse({
      description: 'how many problems, and where copies may remain',
      standardSchema: eraseTextsResultSchema,
    }),
    ApiRefusals({ 400: 'The body is invalid.', 409: 'The cluster has no coordinators.', 503: 'No leader answers.' }),
  );

export const ApiTestNotification = (): MethodDecorator =>
  applyDecorators(
    ApiOperation({
      operationId: 'testNotifications',
      summary: 'The leader sends a trial message to one receiver, or to all.',
    }),
    ApiJsonBody(testNotificationRequestSchema),
    ApiOkResponse({ description: 'what each receiver answered', standardSchema: testNotificationResultSchema }),
    ApiRefusals({ 409: 'The cluster has no coordinators.', 503: 'No leader answers.' }),
  );
