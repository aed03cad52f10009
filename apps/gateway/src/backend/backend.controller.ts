/**
 * Routes that coordinators normally serve, with the same paths and formats: beats of agents without a lane, and the
 * incarnation lookup before an agent's first beat.
 */
import {
  type Beat,
  type BeatResult,
  type BeatsResponse,
  decodeBeatsJson,
  type Decoded,
  type KnownIncarnation,
} from '@muster/contracts';
import { Access, Allow, AppError, BEATS_BODY_BYTES } from '@muster/service-host';
import { Body, Controller, Get, Headers, HttpCode, Param, Post } from '@nestjs/common';
import { BackendView } from './backend-view.js';

/** Beats in one request. Count. */
const BEATS_MAX = 1000;

@Controller('cluster')
export class BackendController {
  constructor(
    private readonly view: BackendView,
    private readonly access: Access,
  ) {}

  @Post('beats')
  @Allow('agent', BEATS_BODY_BYTES)
  @HttpCode(200)
  beats(@Body() body: unknown, @Headers('authorization') authorization?: string): BeatsResponse {
    if (!Array.isArray(body) || body.length === 0 || body.length > BEATS_MAX)
      throw new AppError('BEATS_INVALID', `the body must be a JSON array of 1 to ${BEATS_MAX} beats`, {
        statusCode: 400,
      });
    const beats = decodeBeatsJson(body);
    const claims = beats.flatMap((beat) => (beat.kind === 'ok' ? [beat.value] : []));
    this.access.check('agent', authorization, claims);
    return { results: beats.map((beat) => this.take(beat)) };
  }

  @Get('incarnations/:nodeId')
  @Allow('agent')
  incarnation(@Param('nodeId') nodeId: string): KnownIncarnation {
    return { nodeId, knownIncarnation: this.view.members.member(nodeId)?.record.incarnation ?? null };
  }

  private take(decoded: Decoded<Beat>): BeatResult {
    if (decoded.kind === 'ok') return this.view.beat(decoded.value);
    return { nodeId: null, outcome: 'rejected', knownIncarnation: null, reason: decoded.reason };
  }
}
