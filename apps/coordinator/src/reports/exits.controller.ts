/** Takes the last words of processes, and the runs of jobs. Agents send them to every coordinator, as they do heartbeats. */
import { TIMERS, type Timers } from '@muster/base';
import { type ClusterRequest, Incoming } from '@muster/cluster-api';
import { describeIssues, exitReportSchema, runReportSchema } from '@muster/contracts';
import { findOwnService } from '@muster/membership';
import { Access, Allow, ApiJsonBody, AppError, SMALL_BODY_BYTES } from '@muster/service-host';
import { Controller, HttpCode, Inject, Post } from '@nestjs/common';
import { ApiNoContentResponse, ApiOperation } from '@nestjs/swagger';
import { Cluster } from '../agreement/cluster.js';
import { Detection } from '../detection/detection.js';
import { Leases } from '../leases/leases.js';
import { ProblemInputs } from '../recording/problem-inputs.js';
import { RunIntake } from './run-intake.js';

@Controller('cluster')
export class ExitsController {
  constructor(
    private readonly inputs: ProblemInputs,
    private readonly runs: RunIntake,
    private readonly detection: Detection,
    private readonly leases: Leases,
    private readonly cluster: Cluster,
    private readonly access: Access,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'nowMs' | 'nowUnixMs'>,
  ) {}

  @Post('exits')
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
    const member = this.cluster.membership.member(data.nodeId)?.record;
    const service = member !== undefined && findOwnService(member) === data.service ? member.service : data.service;
    this.inputs.take({ kind: 'exit', ...this.readClocks(), exit: { ...data, service } });
    this.detection.exitReported(data);
    this.runs.exitReported(data);
    this.leases.keeper.exitReported(data);
  }

  @Post('runs')
  @Allow('agent', SMALL_BODY_BYTES)
  @HttpCode(204)
  @ApiOperation({ operationId: 'reportRun', summary: 'For agents: the run of a program that is meant to end.' })
  @ApiJsonBody(runReportSchema)
  @ApiNoContentResponse({ description: 'this coordinator has the report' })
  reportRun(@Incoming() { body, headers }: ClusterRequest): void {
    const { data, error } = runReportSchema.safeParse(body);
    if (error !== undefined)
      throw new AppError('QUERY_INVALID', `the body is no run report: ${describeIssues(error)}`, { statusCode: 400 });
    this.access.check('agent', headers.authorization, [data]);
    this.runs.take(data);
  }

  private readClocks(): Record<'nowMs' | 'nowUnixMs', number> {
    return { nowMs: this.timers.nowMs(), nowUnixMs: this.timers.nowUnixMs() };
  }
}
