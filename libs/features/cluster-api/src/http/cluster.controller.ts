/** The read routes below `/cluster`, at coordinators and at gateways. */
import {
  clusterDependenciesSchema,
  clusterHistorySchema,
  clusterLeasesSchema,
  clusterProblemsSchema,
  clusterServicesSchema,
  consumerGroupsSchema,
  coordinatorsViewSchema,
  memberStatusViewSchema,
  PARAMETER_SCHEMAS,
  performanceSchema,
  servicesPerformanceSchema,
  problemHistorySchema,
  problemSchema,
  recordingPageSchema,
  statusAnswer,
  whySchema,
} from '@muster/contracts';
import { Allow, ApiParameters, ApiRefusals } from '@muster/service-host';
import { Controller, Get, Param } from '@nestjs/common';
import { ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { type ClusterRequest, Incoming, optionalParameter } from '../queries/cluster-request.js';
import { MEMBER_FILTERS, memberQuery } from '../queries/member-query.js';
import { PERFORMANCE_PARAMETERS, performanceQuery } from '../queries/performance-query.js';
import { PROBLEM_HISTORY_PARAMETERS } from '../queries/problem-history-query.js';
import { PROBLEM_PARAMETERS, problemQuery } from '../queries/problem-query.js';
import { STATUS_PARAMETERS, statusQuery } from '../queries/status-query.js';
import { ClusterReads } from './cluster-reads.js';
import { ApiRead, NODE_ID, UNKNOWN_MEMBER } from './descriptions.js';

const WHOLE = PARAMETER_SCHEMAS.whole(0, Number.MAX_SAFE_INTEGER);

@Controller('cluster')
export class ClusterController {
  constructor(private readonly reads: ClusterReads) {}

  @Get('status')
  @Allow('reader')
  @ApiOperation({
    operationId: 'getCluster',
    summary: 'The agreed membership, with health score and suspicion as seen now, and the age of that view.',
  })
  @ApiParameters(...STATUS_PARAMETERS)
  @ApiRead('members by name, quorum, leader, brakes', statusAnswer())
  status(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.status(request, statusQuery(request.url));
  }

  @Get('members')
  @Allow('reader')
  @ApiOperation({
    operationId: 'listMembers',
    summary: 'All known members, ordered by name, or those that the filters name.',
  })
  @ApiParameters(...MEMBER_FILTERS)
  @ApiRead('the members', z.object({ members: z.array(memberStatusViewSchema) }))
  members(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.members(request, memberQuery(request.url));
  }

  @Get('members/:nodeId')
  @Allow('reader')
  @ApiOperation({ operationId: 'getMember', summary: 'One member.' })
  @ApiParameters(NODE_ID)
  @ApiRead('the member', memberStatusViewSchema)
  @ApiRefusals(UNKNOWN_MEMBER)
  member(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<object> {
    return this.reads.member(request, nodeId);
  }

  @Get('members/:nodeId/why')
  @Allow('reader')
  @ApiOperation({
    operationId: 'explainMember',
    summary:
      'Explains the status of a member: the evidence, the probes, the last verdict, and what holds a verdict back.',
  })
  @ApiParameters(NODE_ID)
  @ApiRead('the evidence', whySchema)
  @ApiRefusals(UNKNOWN_MEMBER)
  why(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<object> {
    return this.reads.why(request, nodeId);
  }

  @Get('services')
  @Allow('reader')
  @ApiOperation({
    operationId: 'listServiceStates',
    summary: 'Whether each service is serving, impaired or down, and why.',
  })
  @ApiRead('the services, worst first', clusterServicesSchema)
  services(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.services(request);
  }

  @Get('dependencies')
  @Allow('reader')
  @ApiOperation({
    operationId: 'listDependencies',
    summary: 'The dependencies and services that members call, and how their calls go.',
  })
  @ApiRead('the targets, failing ones first; none where gateways share a backend', clusterDependenciesSchema)
  dependencies(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.dependencies(request);
  }

  @Get('performance')
  @Allow('reader')
  @ApiOperation({
    operationId: 'getPerformance',
    summary: 'Rate, failures and response times of a service or dependency, within the last 24 hours.',
  })
  @ApiParameters(...PERFORMANCE_PARAMETERS)
  @ApiRead('the figures; no rows for a key of which nothing is known', performanceSchema)
  @ApiRefusals({ 404: 'No such problem is kept.', 409: 'The cluster has no coordinators.' })
  performance(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.performance(request, performanceQuery(request.url));
  }

  @Get('performance/services')
  @Allow('reader')
  @ApiOperation({
    operationId: 'listServicePerformance',
    summary: 'Rate, failures and response times of all services in the last minute, with lines of 15 minutes.',
  })
  @ApiRead('the figures of each service that has any', servicesPerformanceSchema)
  @ApiRefusals({ 409: 'The cluster has no coordinators.' })
  servicesPerformance(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.servicesPerformance(request);
  }

  @Get('problems')
  @Allow('reader')
  @ApiOperation({
    operationId: 'listProblems',
    summary: 'What a person should know of: one problem for each cause, with its reason and what to do.',
  })
  @ApiRead(
    'open and lately closed problems, mutes, silences, and the receivers of notifications',
    clusterProblemsSchema,
  )
  problems(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.problems(request);
  }

  @Get('problems/history')
  @Allow('reader')
  @ApiOperation({
    operationId: 'listPastProblems',
    summary: 'The problems of the last 30 days, and their noisiest sources.',
  })
  @ApiParameters(...PROBLEM_HISTORY_PARAMETERS)
  @ApiRead('a short record of each problem that is over', problemHistorySchema)
  @ApiRefusals({ 409: 'The cluster has no coordinators.' })
  problemHistory(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.problemHistory(request);
  }

  @Get('problems/record')
  @Allow('reader')
  @ApiOperation({ operationId: 'getProblem', summary: 'One problem, which is open or has closed in the last 30 days.' })
  @ApiParameters(...PROBLEM_PARAMETERS)
  @ApiRead('the problem; a closed one as it was at its worst', problemSchema)
  @ApiRefusals({ 404: 'No such problem is kept.', 409: 'The cluster has no coordinators.' })
  problemRecord(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.problemRecord(request, problemQuery(request.url));
  }

  @Get('recording')
  @Allow('reader')
  @ApiOperation({
    operationId: 'getRecording',
    summary: 'The heartbeats and facts from which the leader found problems.',
  })
  @ApiParameters(
    optionalParameter('from', 'Milliseconds since 1970; by default, all that is kept.', WHOLE),
    optionalParameter('until', 'Milliseconds since 1970; by default, now.', WHOLE),
    optionalParameter('after', '`next` of the page before.', WHOLE),
  )
  @ApiRead('a page of about 1 MB', recordingPageSchema)
  @ApiRefusals({ 409: 'The cluster has no coordinators.' })
  recording(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.recording(request);
  }

  @Get('history')
  @Allow('reader')
  @ApiOperation({ operationId: 'getHistory', summary: 'The number of unhealthy and of DOWN members over time.' })
  @ApiParameters(optionalParameter('minutes', 'How far back; 60 by default.', PARAMETER_SCHEMAS.whole(1, 1440)))
  @ApiRead('the maximum in each step; null where the history is no longer kept', clusterHistorySchema)
  history(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.history(request);
  }

  @Get('coordinators')
  @Allow('reader-or-agent')
  @ApiOperation({
    operationId: 'listCoordinators',
    summary: 'The coordinators, and how many of them may fail, as the leader sees it.',
  })
  @ApiRead('the coordinators; none where gateways share a backend', coordinatorsViewSchema)
  coordinators(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.coordinators(request);
  }

  @Get('groups')
  @Allow('reader')
  @ApiOperation({
    operationId: 'listConsumerGroups',
    summary: 'How each consumer group gets on, as the leader knows it.',
  })
  @ApiParameters(optionalParameter('group', 'Only this group, with its partitions.'))
  @ApiRead('the groups, worst first', consumerGroupsSchema)
  groups(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.groups(request);
  }

  @Get('leases')
  @Allow('reader')
  @ApiOperation({ operationId: 'listLeases', summary: 'Who holds which lease, and why the last holder lost it.' })
  @ApiParameters(
    optionalParameter('service', 'Only the leases of this service.'),
    optionalParameter(
      'limit',
      'At most so many leases; all by default.',
      PARAMETER_SCHEMAS.whole(1, Number.MAX_SAFE_INTEGER),
    ),
    optionalParameter('offset', 'Leases to skip; 0 by default.', PARAMETER_SCHEMAS.whole(0, Number.MAX_SAFE_INTEGER)),
  )
  @ApiRead('the leases that are held, and the latest free ones', clusterLeasesSchema)
  leases(@Incoming() request: ClusterRequest): Promise<object> {
    return this.reads.leases(request);
  }
}
