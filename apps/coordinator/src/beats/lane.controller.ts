/** Takes the requests of relayed lanes. Direct lanes are upgrades of the same path, and need no route. */
import { type ClusterRequest, Incoming } from '@muster/cluster-api';
import {
  describeIssues,
  LANE_REQUEST_BYTES_MAX,
  type LaneAnswer,
  laneAnswerSchema,
  laneRequestSchema,
} from '@muster/contracts';
import { Lanes } from '@muster/lane-server';
import { Access, Allow, ApiJsonBody, AppError } from '@muster/service-host';
import { Controller, HttpCode, Post } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';

@Controller('cluster')
export class LaneController {
  constructor(
    private readonly lanes: Lanes,
    private readonly access: Access,
  ) {}

  @Post('lane')
  @Allow('agent', LANE_REQUEST_BYTES_MAX)
  @HttpCode(200)
  @ApiOperation({ operationId: 'exchangeLaneMessages', summary: 'For agents behind a proxy: one turn of a lane.' })
  @ApiJsonBody(laneRequestSchema)
  @ApiOkResponse({ description: 'the messages for the agent', standardSchema: laneAnswerSchema })
  exchange(@Incoming() { body, headers: { authorization }, raw }: ClusterRequest): LaneAnswer {
    const { data, error } = laneRequestSchema.safeParse(body);
    if (error !== undefined)
      throw new AppError('QUERY_INVALID', `the body is no lane request: ${describeIssues(error)}`, { statusCode: 400 });
    this.access.check('agent', authorization, [data.nodeId]);
    const answer = this.lanes.exchange(data, { authorization, address: raw.socket.remoteAddress });
    if ('code' in answer) throw new AppError(answer.code, answer.message, { statusCode: answer.statusCode });
    return answer;
  }
}
