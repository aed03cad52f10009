/** Consumer groups, and turns for the remedy of stuck members. Both are the leader's to answer. */
import { type ConsumerGroups, describeIssues, remedyAskedSchema, type RemedyTurn } from '@muster/contracts';
import { Access, Allow, AppError, SMALL_BODY_BYTES } from '@muster/service-host';
import { Body, Controller, Get, HttpCode, Post } from '@nestjs/common';
import { GroupWatch } from '../consumer-groups/group-watch.js';
import { Ask, type Asked, queryOf } from './asked.js';
import { AtLeader } from './at-leader.js';
import { Reads } from './reads.js';

@Controller('cluster/groups')
export class GroupsController {
  constructor(
    private readonly watch: GroupWatch,
    private readonly reads: Reads,
    private readonly atLeader: AtLeader,
    private readonly access: Access,
  ) {}

  @Get()
  @Allow('reader')
  groups(@Ask() asked: Asked): Promise<ConsumerGroups> {
    const answer = () => this.reads.answer(asked, () => this.watch.view(queryOf(asked, 'group') || null));
    return queryOf(asked, 'consistency') === 'stale' ? answer() : this.atLeader.perform(asked, answer);
  }

  @Post('remedy')
  @Allow('agent', SMALL_BODY_BYTES)
  @HttpCode(200)
  remedy(@Ask() asked: Asked, @Body() body: unknown): Promise<RemedyTurn> {
    const { data, error } = remedyAskedSchema.safeParse(body);
    if (error !== undefined)
      throw new AppError('QUERY_INVALID', `the body must name nodeId and group: ${describeIssues(error)}`, {
        statusCode: 400,
      });
    this.access.check('agent', asked.headers.authorization, [data.nodeId]);
    return this.atLeader.perform(asked, () => this.watch.turn(data.nodeId, data.group));
  }
}
