/** The fleet API, in the format of its existing clients. Each route has a second path, which some of them use. */
import { messageOf } from '@muster/base';
import { fleetHealthSchema, queryParameter } from '@muster/contracts';
import { Allow, ApiParameters, AppError, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Controller, Get, Inject, Param, Query, Res } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiServiceUnavailableResponse, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { type Fleet, FLEET } from '../view/fleet.js';
import { balancerHealth } from './balancer-health.js';
import { clusterStatus, type ClusterStatusAnswer } from './cluster-status.js';
import type { HealthCheckAnswer } from './health-check.js';
import { HealthChecks } from './health-checks.js';
import type { SyncAnswer } from './sync-check.js';

/** The parts of Fastify's reply that are used here. */
interface Reply {
  code(statusCode: number): Reply;
  header(name: string, value: string): Reply;
  send(body: object): unknown;
}

const healthSchema = z.object({
  status: z.enum(['healthy', 'unhealthy']),
  node_id: z.string(),
  reason: z.string().optional(),
  backend: z.object({ type: z.string(), error: z.string() }).optional(),
});
const nodesSchema = z.array(
  z.object({
    node_id: z.string(),
    hostname: z.string(),
    port: z.int(),
    status: z.enum(['active', 'inactive']),
    last_heartbeat: z.string(),
    url: z.string(),
  }),
);
const statusSchema = z.object({
  enabled: z.boolean(),
  node_id: z.string(),
  backend: z.enum(['coordinators', 'redis', 'sqlite', 'file']),
  total_nodes: z.int(),
  active_nodes: z.int(),
  inactive_nodes: z.int(),
  nodes: nodesSchema,
});

@Controller(['api/cluster', 'api/fleet/cluster'])
@ApiTags('fleet')
export class FleetController {
  constructor(
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'nodeId' | 'health'>,
    @Inject(FLEET) private readonly fleet: Fleet,
    private readonly checks: HealthChecks,
  ) {}

  /** Reads only memory, because every balancer polls it each second. */
  @Get('health')
  @Allow('anyone')
  @ApiOperation({
    operationId: 'getClusterHealth',
    summary: 'Whether this gateway should get requests: for load balancers, without a token.',
  })
  @ApiOkResponse({
    description: 'it can route; `backend` reports an outage of the backend',
    standardSchema: healthSchema,
  })
  @ApiServiceUnavailableResponse({
    description: 'it drains or cannot route, as `reason` says',
    standardSchema: healthSchema,
  })
  health(@Res() reply: Reply): void {
    const error = this.fleet.fault();
    const fault = error === null ? null : { type: this.fleet.type, error };
    const { statusCode, body } = balancerHealth(this.host.nodeId, this.host.health.readiness(), fault);
    reply.code(statusCode).header('Cache-Control', 'no-store').send(body);
  }

  @Get('status')
  @Allow('viewer')
  @ApiOperation({
    operationId: 'getClusterStatus',
    summary: 'All gateways of the fleet, active or not. Times are UTC.',
  })
  @ApiOkResponse({ description: 'the fleet', standardSchema: statusSchema })
  status(): ClusterStatusAnswer {
    return clusterStatus(this.fleet, this.host.nodeId, Date.now());
  }

  @Get('nodes')
  @Allow('viewer')
  @ApiOperation({ operationId: 'getClusterNodes', summary: 'The gateways that are active.' })
  @ApiOkResponse({ description: 'the active gateways', standardSchema: z.object({ nodes: nodesSchema }) })
  nodes(): Pick<ClusterStatusAnswer, 'nodes'> {
    return { nodes: this.status().nodes.filter(({ status }) => status === 'active') };
  }

  @Get('health-check')
  @Allow('viewer')
  @ApiOperation({
    operationId: 'runClusterHealthCheck',
    summary: 'Checks backend, gateways, shared data and failover now. Times are UTC.',
  })
  @ApiParameters(
    queryParameter('fresh', '`false` for the newest result, with the time of it; else the check is run now.', {
      type: 'string',
      enum: ['true', 'false'],
    }),
  )
  @ApiOkResponse({ description: 'what was found', standardSchema: fleetHealthSchema })
  async healthCheck(@Query('fresh') fresh: string | undefined): Promise<HealthCheckAnswer> {
    // Check afresh by default, as the first release always did.
    if (fresh === undefined || fresh === '' || fresh === 'true') return this.checks.run();
    if (fresh === 'false') return this.checks.newest();
    throw new AppError(
      'QUERY_INVALID',
      `fresh is '${String(fresh).slice(0, 40)}': give true to check now, or false for the newest result`,
      { statusCode: 400 },
    );
  }

  /** Other gateways call this without a token. Only the writer of the probe value knows its random key. */
  @Get('sync/:probe')
  @Allow('anyone')
  @ApiOperation({
    operationId: 'getClusterSync',
    summary: 'Whether this gateway reads what another one wrote for its health check.',
  })
  @ApiOkResponse({
    description: 'what it reads',
    standardSchema: z.object({ node_id: z.string(), found: z.boolean(), index: z.int() }),
  })
  async sync(@Param('probe') probe: string): Promise<SyncAnswer> {
    try {
      return await this.checks.answer(probe);
    } catch (error) {
      throw new AppError('BACKEND_DOWN', messageOf(error), { statusCode: 503 });
    }
  }
}
