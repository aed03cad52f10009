/** Relays the requests of agents that can reach only a gateway. Each coordinator checks the agent's token itself. */
import { type ClusterRequest, Incoming } from '@muster/cluster-api';
import { LEASE_WAIT_MS_MAX, VIA_PATH } from '@muster/contracts';
import { Access, Allow, ApiJsonBody, ApiRefusals, AppError } from '@muster/service-host';
import { Controller, Get, Inject, Param, Post } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiParam } from '@nestjs/swagger';
import { z } from 'zod';
import { requireAgent } from '../access/acts-as-agent.js';
import { CALLERS, type Callers } from '../access/caller.js';
import type { Relay, RelayedRequest } from '../view/membership-source.js';

export const RELAY = Symbol('RELAY');

/** All that an agent posts to a coordinator. The routes of operators and of Raft stay out of a gateway's reach. */
const AGENT_PATHS: readonly string[] = [
  'cluster/lane',
  'cluster/exits',
  'cluster/runs',
  'cluster/leases/steps',
  'cluster/leases/wait',
  'cluster/groups/remedy',
];
/** The largest body that any of these routes takes. Bytes. */
const BODY_BYTES = 1024 * 1024;
/** Longer than the longest wait for a lease, and shorter than the 60 s after which proxies give up. Milliseconds. */
const ANSWER_MS_MAX = LEASE_WAIT_MS_MAX + 10_000;

const COORDINATOR_ID = ApiParam({ name: 'coordinatorId', description: 'A node id from `/cluster/coordinators`.' });

@Controller(`${VIA_PATH}/:coordinatorId`)
@ApiRefusals({ 503: 'This gateway cannot reach that coordinator.' })
export class RelayController {
  constructor(
    @Inject(RELAY) private readonly relay: Relay,
    @Inject(CALLERS) private readonly callers: Callers,
    private readonly access: Access,
  ) {}

  @Post('*')
  @Allow('agent', BODY_BYTES)
  @ApiOperation({
    operationId: 'relayToCoordinator',
    summary: 'For agents that cannot reach a coordinator: passes a request on to it.',
    description: `The rest of the path is one of ${AGENT_PATHS.map((path) => `\`${path}\``).join(', ')}.`,
  })
  @COORDINATOR_ID
  @ApiJsonBody(z.looseObject({}))
  @ApiOkResponse({ description: "the coordinator's answer, with its status", standardSchema: z.looseObject({}) })
  async post(
    @Incoming() request: ClusterRequest,
    @Param('coordinatorId') coordinatorId: string,
    @Param('*') path: string,
  ): Promise<void> {
    if (!AGENT_PATHS.includes(path))
      throw new AppError('NOT_FOUND', `a gateway relays only ${AGENT_PATHS.join(', ')}`, { statusCode: 404 });
    await requireAgent(request.raw, { access: this.access, callers: this.callers }, 'agents');
    const { authorization } = request.headers;
    const headers = { 'content-type': 'application/json', ...(authorization !== undefined && { authorization }) };
    await this.pass(request, coordinatorId, {
      method: 'POST',
      path,
      headers,
      body: JSON.stringify(request.body ?? null),
    });
  }

  @Get('health/live')
  @Allow('anyone')
  @ApiOperation({
    operationId: 'checkRelay',
    summary: 'The liveness of a coordinator. It calls this through the proxy of its agents, to see whether that works.',
  })
  @COORDINATOR_ID
  @ApiOkResponse({ description: "the coordinator's answer", standardSchema: z.looseObject({ nodeId: z.string() }) })
  live(@Incoming() request: ClusterRequest, @Param('coordinatorId') coordinatorId: string): Promise<void> {
    return this.pass(request, coordinatorId, { method: 'GET', path: 'health/live' });
  }

  /** The request ends with its caller's connection, because a coordinator grants no lease that nobody waits for. */
  private async pass(
    request: ClusterRequest,
    coordinatorId: string,
    relayed: Omit<RelayedRequest, 'signal'>,
  ): Promise<void> {
    const end = new AbortController();
    const abort = (): void => end.abort(new Error('no answer in time'));
    const limit = setTimeout(abort, ANSWER_MS_MAX);
    const { socket } = request.raw;
    socket.once('close', abort);
    try {
      const { status, text } = await this.relay.pass(coordinatorId, { ...relayed, signal: end.signal });
      request.hijack().writeHead(status, { 'content-type': 'application/json', 'cache-control': 'no-store' }).end(text);
    } finally {
      clearTimeout(limit);
      socket.off('close', abort);
    }
  }
}
