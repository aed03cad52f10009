/** Stuck members ask the leader here for their turn to apply a remedy. */
import { Incoming, type ClusterRequest } from '@muster/cluster-api';
import { remedyTurnSchema, describeIssues, remedyRequestSchema, type RemedyTurn } from '@muster/contracts';
import { Access, Allow, ApiJsonBody, AppError, SMALL_BODY_BYTES } from '@muster/service-host';
import { Body, Controller, HttpCode, Post } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { AtLeader } from '../leader/at-leader.js';
import { GroupWatch } from './group-watch.js';

@Controller('cluster/groups')
export class RemedyController {
  constructor(
    private readonly watch: GroupWatch,
    private readonly atLeader: AtLeader,
    private readonly access: Access,
  ) {}

  @Post('remedy')
  @Allow('agent', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ operationId: 'askForRemedyTurn', summary: 'For agents: may this stuck member apply its remedy now?' })
  @ApiJsonBody(remedyRequestSchema)
  @ApiOkResponse({ description: 'the answer, and the time until the next turn', standardSchema: remedyTurnSchema })
  remedy(@Incoming() request: ClusterRequest, @Body() body: unknown): Promise<RemedyTurn> {
    const { data, error } = remedyRequestSchema.safeParse(body);
    if (error !== undefined)
      throw new AppError('QUERY_INVALID', `the body must name nodeId and group: ${describeIssues(error)}`, {
        statusCode: 400,
      });
    this.access.check('agent', request.headers.authorization, [data.nodeId]);
    return this.atLeader.perform(request, () => this.watch.turn(data.nodeId, data.group));
  }
}
