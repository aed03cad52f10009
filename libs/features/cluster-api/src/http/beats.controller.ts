/**
 * Accepts beats by HTTP from nodes without bus or direct lane, and tells an agent its incarnation before its first
 * beat. Served by whoever keeps the members: coordinators, or gateways on a shared backend.
 */
import {
  type BeatResult,
  beatSchema,
  type BeatsResponse,
  beatsResponseSchema,
  isSmallBeat,
  type KnownIncarnation,
  knownIncarnationSchema,
  nodeIdSchema,
  smallBeatSchema,
} from '@muster/contracts';
import {
  Access,
  Allow,
  ApiJsonBody,
  ApiParameters,
  AppError,
  BEATS_BODY_BYTES,
  type MemberClaim,
} from '@muster/service-host';
import { Body, Controller, Get, HttpCode, Param, Post } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { type ClusterRequest, Incoming } from '../queries/cluster-request.js';
import { NODE_ID } from './descriptions.js';

/** Beats in one request. Count. */
const BEATS_MAX = 1000;

/** The port behind `BeatsController`. */
export abstract class BeatReceiver {
  /** `beats` are not decoded yet. The caller is authorised for all of them. Returns one result for each, in order. */
  abstract receive(beats: readonly unknown[], headers: ClusterRequest['headers']): BeatResult[];
  /** Null for an unknown node. */
  abstract incarnation(nodeId: string): number | null;
}

@Controller('cluster')
export class BeatsController {
  constructor(
    private readonly receiver: BeatReceiver,
    private readonly access: Access,
  ) {}

  @Post('beats')
  @Allow('agent', BEATS_BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({
    operationId: 'sendBeats',
    summary: `Takes 1 to ${BEATS_MAX} beats, or one small beat; one result per beat, in order.`,
    description:
      'An invalid item of an array does not fail the request: its result has the outcome `rejected` and a reason, and the other beats count.',
  })
  @ApiJsonBody(
    z.union([
      z
        .array(z.union([beatSchema, smallBeatSchema]))
        .min(1)
        .max(BEATS_MAX),
      smallBeatSchema,
    ]),
  )
  @ApiOkResponse({ description: 'a result for each heartbeat', standardSchema: beatsResponseSchema })
  beats(@Body() body: unknown, @Incoming() { headers }: ClusterRequest): BeatsResponse {
    if (isSmallBeat(body)) return this.smallBeat(body, headers);
    if (!Array.isArray(body))
      throw new AppError('BEATS_INVALID', `the body must be a JSON array of 1 to ${BEATS_MAX} beats`, {
        statusCode: 400,
      });
    if (body.length === 0 || body.length > BEATS_MAX)
      throw new AppError(
        'BEATS_INVALID',
        `the body holds ${body.length} beats, it must hold 1 to ${BEATS_MAX}: send the rest in another request`,
        { statusCode: 400 },
      );
    this.access.check('agent', headers.authorization, claimsOf(body));
    return { results: this.receiver.receive(body, headers) };
  }

  @Get('incarnations/:nodeId')
  @Allow('agent-reader')
  @ApiOperation({ operationId: 'getIncarnation', summary: 'The incarnation known of a node; null when there is none.' })
  @ApiParameters(NODE_ID)
  @ApiOkResponse({ description: 'the incarnation', standardSchema: knownIncarnationSchema })
  incarnation(@Param('nodeId') nodeId: string): KnownIncarnation {
    const named = nodeIdSchema.safeParse(nodeId);
    if (!named.success)
      throw new AppError(
        'NODE_ID_INVALID',
        `'${nodeId.slice(0, 128)}' is no node id: it ${named.error.issues[0]?.message ?? 'is malformed'}`,
        { statusCode: 400 },
      );
    return { nodeId, knownIncarnation: this.receiver.incarnation(nodeId) };
  }

  /** A short script does not read the results, so a refusal is an error. */
  private smallBeat(beat: object, headers: ClusterRequest['headers']): BeatsResponse {
    this.access.check('agent', headers.authorization, claimsOf([beat]));
    const results = this.receiver.receive([beat], headers);
    const refused = results.find(({ outcome }) => outcome === 'rejected');
    if (refused === undefined) return { results };
    throw new AppError('BEATS_INVALID', refused.reason ?? 'the heartbeat was refused', { statusCode: 400 });
  }
}

/** The senders that the beats claim. Beats that name none are rejected individually later. */
const claimsOf = (beats: readonly unknown[]): (string | MemberClaim)[] =>
  beats.flatMap((beat) => {
    const { nodeId, service } = (beat ?? {}) as { readonly nodeId?: unknown; readonly service?: unknown };
    return typeof nodeId !== 'string' ? [] : [typeof service === 'string' ? { nodeId, service } : nodeId];
  });
