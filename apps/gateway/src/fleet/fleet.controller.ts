/** The fleet API, in the format of its existing clients. Each route has a second path, which some of them use. */
import { Allow, AppError, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Controller, Get, Inject, Param, Query, Res } from '@nestjs/common';
import { balancerHealth } from './balancer-health.js';
import { clusterStatus, type ClusterStatusAnswer } from './cluster-status.js';
import { type Fleet, FLEET } from './fleet.js';
import { FLEET_PATHS } from './fleet-prefixes.js';
import type { HealthCheckAnswer } from './health-check.js';
import { HealthChecks } from './health-checks.js';
import type { SyncAnswer } from './sync-check.js';

/** The parts of Fastify's reply that are used here. */
interface Reply {
  code(statusCode: number): Reply;
  header(name: string, value: string): Reply;
  send(body: object): unknown;
}

@Controller([...FLEET_PATHS])
export class FleetController {
  constructor(
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'nodeId' | 'health'>,
    @Inject(FLEET) private readonly fleet: Fleet,
    private readonly checks: HealthChecks,
  ) {}

  /** Reads only memory, because every balancer polls it each second. */
  @Get('health')
  @Allow('anyone')
  health(@Res() reply: Reply): void {
    const error = this.fleet.fault();
    const fault = error === null ? null : { type: this.fleet.type, error };
    const { statusCode, body } = balancerHealth(this.host.nodeId, this.host.health.readiness(), fault);
    reply.code(statusCode).header('Cache-Control', 'no-store').send(body);
  }

  @Get('status')
  @Allow('viewer')
  status(): ClusterStatusAnswer {
    return clusterStatus(this.fleet, this.host.nodeId, Date.now());
  }

  @Get('nodes')
  @Allow('viewer')
  nodes(): Pick<ClusterStatusAnswer, 'nodes'> {
    return { nodes: this.status().nodes.filter(({ status }) => status === 'active') };
  }

  @Get('health-check')
  @Allow('viewer')
  async healthCheck(@Query('fresh') fresh: string | undefined): Promise<HealthCheckAnswer> {
    // The first release checked anew each time.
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
  async sync(@Param('probe') probe: string): Promise<SyncAnswer> {
    try {
      return await this.checks.answer(probe);
    } catch (error) {
      throw new AppError('BACKEND_DOWN', error instanceof Error ? error.message : String(error), { statusCode: 503 });
    }
  }
}
