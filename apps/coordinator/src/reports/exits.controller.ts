/** Takes the last words of processes. Agents send them to every coordinator, as they do heartbeats. */
import { TIMERS, type Timers } from '@muster/base';
import { type ClusterRequest, Incoming } from '@muster/cluster-api';
import { describeIssues, exitReportSchema } from '@muster/contracts';
import { Access, Allow, ApiJsonBody, AppError, SMALL_BODY_BYTES } from '@muster/service-host';
import { Controller, HttpCode, Inject, Post } from '@nestjs/common';
import { ApiNoContentResponse, ApiOperation } from '@nestjs/swagger';
import { redactedExit } from '../beats/redacted-reports.js';
import { Detection } from '../detection/detection.js';
import { ProblemInputs } from '../recording/problem-inputs.js';

@Controller('cluster/exits')
export class ExitsController {
  constructor(
    private readonly inputs: ProblemInputs,
    private readonly detection: Detection,
    private readonly access: Access,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'nowMs'>,
  ) {}

  @Post()
  @Allow('agent', SMALL_BODY_BYTES)
  @HttpCode(204)
  @ApiOperation({ operationId: 'reportExit', summary: 'For agents: why a process ends. It changes no status.' })
  @ApiJsonBody(exitReportSchema)
  @ApiNoContentResponse({ description: 'this coordinator has the report' })
  report(@Incoming() { body, headers }: ClusterRequest): void {
    const { data, error } = exitReportSchema.safeParse(body);
    if (error !== undefined)
      throw new AppError('QUERY_INVALID', `the body is no exit report: ${describeIssues(error)}`, { statusCode: 400 });
    this.access.check('agent', headers.authorization, [data]);
    this.inputs.take({ kind: 'exit', nowMs: this.timers.nowMs(), exit: redactedExit(data) });
    this.detection.exitReported(data);
  }
}
