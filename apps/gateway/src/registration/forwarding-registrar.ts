/**
 * Passes requests about checked members on to the coordinators. Many clients register only once and ignore errors, so
 * this tries again through an election. Every such request may be repeated.
 */
import type { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterRequest, type Registrar, REGISTRATIONS_PATH } from '@muster/cluster-api';
import {
  errorBodySchema,
  type RegistrationAction,
  type RegistrationResult,
  registrationResultSchema,
} from '@muster/contracts';
import { Access, AppError, SERVICE_CONFIG } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { requireAgent } from '../access/acts-as-agent.js';
import { CALLERS, type Callers } from '../access/caller.js';
import { backendPlace } from '../backend-place.js';
import type { GatewayConfig } from '../config.js';
import { Catalogue } from '../discovery/catalogue.js';
import { CONSISTENT_READS, type ConsistentReads } from '../view/consistent-reads.js';

/** How long a request is tried, and the pause between two tries. Milliseconds. */
const TRY_MS = 8000;
const PAUSE_MS = 200;
/** How long the answer waits for this gateway's view, so that a client reads what it has written. Milliseconds. */
const VIEW_MS_MAX = 1000;

@Injectable()
export class ForwardingRegistrar implements Registrar {
  constructor(
    @Inject(CONSISTENT_READS) private readonly coordinators: ConsistentReads,
    @Inject(CALLERS) private readonly callers: Callers,
    @Inject(SERVICE_CONFIG) private readonly config: GatewayConfig,
    private readonly access: Access,
    private readonly catalogue: Catalogue,
  ) {}

  async perform(action: RegistrationAction, request: ClusterRequest): Promise<RegistrationResult> {
    await this.admit(request);
    const endMs = performance.now() + TRY_MS;
    for (;;) {
      try {
        const result = await this.send(action, request.headers.authorization);
        if (result.changed) await this.catalogue.shows(result.nodeId, result.index, VIEW_MS_MAX);
        return result;
      } catch (error) {
        const isPassing = !(error instanceof AppError) || error.statusCode === 503;
        if (!isPassing || performance.now() > endMs || request.raw.socket.destroyed) throw error;
      }
      await pause(PAUSE_MS);
    }
  }

  private async admit({ raw }: ClusterRequest): Promise<void> {
    if (backendPlace(this.config) !== null)
      throw refusal(
        409,
        'checked members need coordinators, and this cluster has none: use `muster run`, or send heartbeats',
      );
    await requireAgent(raw, { access: this.access, callers: this.callers }, 'registrations');
  }

  private async send(
    { kind, body }: RegistrationAction,
    authorization: string | undefined,
  ): Promise<RegistrationResult> {
    const headers: Record<string, string> = authorization === undefined ? {} : { authorization };
    const answer = await this.coordinators.perform(`${REGISTRATIONS_PATH}/${kind}`, { headers, body });
    const said = await json(answer.body as Readable);
    if (answer.statusCode === 200) return registrationResultSchema.parse(said);
    const { statusCode, code, message } = errorBodySchema.parse(said);
    if (code === 'NOT_FOUND')
      throw refusal(409, 'a coordinator runs a release without checked members: upgrade the coordinators first');
    throw new AppError(code, message, { statusCode });
  }
}

const refusal = (statusCode: number, message: string): AppError =>
  new AppError('REGISTRATION_REFUSED', message, { statusCode });
