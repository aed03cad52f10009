/**
 * Accepts beats by HTTP from nodes without bus or direct lane. Also serves the incarnation lookup that agents make
 * before their first beat.
 */
import { type BeatsResponse, FORWARDED_HEADER, type KnownIncarnation, nodeIdSchema } from '@muster/contracts';
import { Access, Allow, AppError, BEATS_BODY_BYTES, type MemberClaim } from '@muster/service-host';
import { Body, Controller, Get, Headers, HttpCode, Param, Post } from '@nestjs/common';
import { Detection } from '../detection/detection.js';
import { BeatIntake } from './beat-intake.js';
import { BeatRelay } from './beat-relay.js';

/** Beats in one request. Count. */
const BEATS_MAX = 1000;

@Controller('cluster')
export class BeatsController {
  constructor(
    private readonly intake: BeatIntake,
    private readonly relay: BeatRelay,
    private readonly detection: Detection,
    private readonly access: Access,
  ) {}

  @Post('beats')
  @Allow('agent', BEATS_BODY_BYTES)
  @HttpCode(200)
  beats(
    @Body() body: unknown,
    @Headers(FORWARDED_HEADER) handedOnBy: string | undefined,
    @Headers('authorization') authorization: string | undefined,
  ): BeatsResponse {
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
    this.access.check('agent', authorization, claimsOf(body));
    const results = this.intake.fromHttp(body, authorization);
    if (handedOnBy === undefined) this.relay.handOn(body, results, authorization);
    return { results };
  }

  @Get('incarnations/:nodeId')
  @Allow('agent-reader')
  incarnation(@Param('nodeId') nodeId: string): KnownIncarnation {
    const named = nodeIdSchema.safeParse(nodeId);
    if (!named.success)
      throw new AppError(
        'NODE_ID_INVALID',
        `'${nodeId.slice(0, 128)}' is no node id: it ${named.error.issues[0]?.message ?? 'is malformed'}`,
        { statusCode: 400 },
      );
    return { nodeId, knownIncarnation: this.detection.incarnation(nodeId) };
  }
}

/** Who the beats say they are from. Beats that do not say it are rejected individually later. */
const claimsOf = (beats: readonly unknown[]): (string | MemberClaim)[] =>
  beats.flatMap((beat) => {
    const { nodeId, service } = (beat ?? {}) as { readonly nodeId?: unknown; readonly service?: unknown };
    return typeof nodeId !== 'string' ? [] : [typeof service === 'string' ? { nodeId, service } : nodeId];
  });
