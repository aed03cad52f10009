/** The routes under `/raft` in OpenAPI. */
import {
  NONCE_HEADER,
  queryParameter,
  raftIntroductionSchema,
  raftJoinAnswerSchema,
  raftJoinNonceSchema,
  raftJoinSchema,
  raftPeerSchema,
  raftRestoreAnswerSchema,
  raftRestoreSchema,
  raftStatusSchema,
  raftTransferAnswerSchema,
  raftTransferSchema,
  raftUpgradeAnswerSchema,
  raftUpgradeSchema,
  savedStateSchema,
  SIGNATURE_HEADER,
} from '@muster/contracts';
import { z } from 'zod';
import { body, CONSISTENCY, ERROR, json, NODE_ID, type Paths, read } from './openapi.js';

const REFUSALS = { 400: ERROR, 401: ERROR, 403: ERROR, 409: ERROR, 503: ERROR };
const OPERATOR = { security: [{ clusterSecret: [] }] };

export const raftPaths = (): Paths => ({ ...groupPaths(), ...statePaths(), ...joiningPaths() });

/** Members and leadership of the group. */
function groupPaths(): Paths {
  const status = raftStatusSchema;
  return {
    '/raft/status': {
      get: {
        summary: 'The Raft group as this coordinator knows it.',
        parameters: [CONSISTENCY],
        responses: { 200: read('its state, who leads, who belongs', status), 503: ERROR },
      },
    },
    '/raft/peers': {
      get: {
        summary: 'The members of the group.',
        parameters: [CONSISTENCY],
        responses: { 200: read('the members', z.object({ peers: z.array(raftPeerSchema) })), 503: ERROR },
      },
      post: {
        ...OPERATOR,
        summary: 'Adds a coordinator. It gets a vote when it has caught up.',
        requestBody: body(raftJoinSchema),
        responses: { 200: json('the group then', status), ...REFUSALS },
      },
    },
    '/raft/peers/{nodeId}': {
      delete: {
        ...OPERATOR,
        summary: 'Removes a coordinator permanently: its store cannot rejoin.',
        parameters: [NODE_ID],
        responses: { 200: json('the group then', status), ...REFUSALS, 404: ERROR },
      },
    },
    '/raft/peers/{nodeId}/replace': {
      post: {
        ...OPERATOR,
        summary: 'Replaces a coordinator with another, in one step.',
        parameters: [NODE_ID],
        requestBody: body(raftJoinSchema),
        responses: { 200: json('the group then', status), ...REFUSALS, 404: ERROR },
      },
    },
    '/raft/transfer': {
      post: {
        ...OPERATOR,
        summary: 'Hands leadership over.',
        requestBody: body(raftTransferSchema),
        responses: {
          200: json('who leads, and how long that took', raftTransferAnswerSchema),
          ...REFUSALS,
          404: ERROR,
        },
      },
    },
  };
}

/** Backup, restore and upgrade of the agreed state. */
function statePaths(): Paths {
  return {
    '/raft/upgrade': {
      post: {
        ...OPERATOR,
        summary: 'Raises the state version, once every coordinator supports it.',
        requestBody: { ...body(raftUpgradeSchema), required: false },
        responses: { 200: json('the version before, and now', raftUpgradeAnswerSchema), ...REFUSALS },
      },
    },
    '/raft/snapshot': {
      get: {
        summary: 'The agreed state as a document to be kept; linearizable unless asked otherwise.',
        parameters: [CONSISTENCY],
        responses: { 200: read('the state', savedStateSchema), 503: ERROR },
      },
      post: {
        ...OPERATOR,
        summary: 'Takes a snapshot of the store of this coordinator, and compacts its log.',
        responses: {
          200: json('its index', z.object({ nodeId: z.string(), index: z.int() })),
          401: ERROR,
          403: ERROR,
          503: ERROR,
        },
      },
    },
    '/raft/restore': {
      post: {
        ...OPERATOR,
        summary: 'Replaces the agreed state with a saved one, at all coordinators.',
        requestBody: body(raftRestoreSchema),
        responses: { 200: json('the log entry of the restore', raftRestoreAnswerSchema), ...REFUSALS },
      },
    },
  };
}

/** Routes that coordinators use to form or join a group. */
function joiningPaths(): Paths {
  return {
    '/raft/introduction': {
      get: {
        summary: `Who this coordinator is, for others; signed in the header ${SIGNATURE_HEADER}.`,
        parameters: [
          {
            ...queryParameter('nonce', 'Different each time.', { type: 'string', pattern: '^[A-Za-z0-9_-]{8,128}$' }),
            required: true,
          },
        ],
        responses: { 200: json('who it is', raftIntroductionSchema), 400: ERROR },
      },
    },
    '/raft/join-nonce': {
      get: {
        summary:
          'A nonce for signing the next join request. It is valid once, for a few seconds, at the leader that issued it.',
        responses: { 200: json('a nonce of the leader', raftJoinNonceSchema), 503: ERROR },
      },
    },
    '/raft/join': {
      post: {
        summary:
          'A coordinator asks to join; signed with the secret of the cluster over a nonce of the leader, ' +
          `in the headers ${SIGNATURE_HEADER} and ${NONCE_HEADER}.`,
        requestBody: body(raftJoinSchema),
        responses: {
          200: json('the group that it belongs to now', raftJoinAnswerSchema),
          400: ERROR,
          401: ERROR,
          409: ERROR,
          503: ERROR,
        },
      },
    },
  };
}
