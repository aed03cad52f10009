/** Registers members that have no agent. Coordinators carry it out, and gateways pass it on. */
import {
  describeIssues,
  REGISTRATION_BODIES,
  type RegistrationAction,
  type RegistrationKind,
  type RegistrationResult,
  registrationResultSchema,
} from '@muster/contracts';
import { Allow, ApiJsonBody, ApiRefusals, AppError } from '@muster/service-host';
import { applyDecorators, Controller, HttpCode, Post } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { type ClusterRequest, Incoming } from '../queries/cluster-request.js';

export const REGISTRATIONS_PATH = '/cluster/registrations';
/** Room for the tags, meta and headers that a registration may have. Bytes. */
export const REGISTRATION_BODY_BYTES = 64 * 1024;

/** The port behind `RegistrationsController`. */
export abstract class Registrar {
  /** The caller has the role `agent`. Whether it may act for that member is still to be checked. */
  abstract perform(action: RegistrationAction, request: ClusterRequest): Promise<RegistrationResult>;
}

export const invalidRegistration = (reason: string): AppError =>
  new AppError('REGISTRATION_INVALID', reason, { statusCode: 400 });

/** Throws a 400 that names what is wrong with the body. */
export function registrationAction(kind: RegistrationKind, body: unknown): RegistrationAction {
  const parsed = REGISTRATION_BODIES[kind].safeParse(body);
  if (!parsed.success) throw invalidRegistration(describeIssues(parsed.error));
  return { kind, body: parsed.data } as RegistrationAction;
}

const Action = (kind: RegistrationKind, operationId: string, summary: string): MethodDecorator =>
  applyDecorators(
    Post(kind),
    Allow('agent', REGISTRATION_BODY_BYTES),
    HttpCode(200),
    ApiOperation({ operationId, summary }),
    ApiJsonBody(REGISTRATION_BODIES[kind]),
    ApiOkResponse({ description: 'the member that was meant', standardSchema: registrationResultSchema }),
  );

@Controller(REGISTRATIONS_PATH)
@ApiRefusals({
  400: "The body is invalid, or names one of Muster's own services; the message says which.",
  404: 'No such member or check is registered.',
  409: 'The node id is taken, or the cluster cannot keep checked members.',
  503: 'The coordinators cannot agree now. The request may be repeated.',
})
export class RegistrationsController {
  constructor(private readonly registrar: Registrar) {}

  @Action('register', 'registerMember', 'Registers a member that coordinators check, or replaces its registration.')
  register(@Incoming() request: ClusterRequest): Promise<RegistrationResult> {
    return this.perform('register', request);
  }

  @Action('deregister', 'deregisterMember', 'Ends the checks of a member, which is LEFT then.')
  deregister(@Incoming() request: ClusterRequest): Promise<RegistrationResult> {
    return this.perform('deregister', request);
  }

  @Action('maintenance', 'setMaintenance', "Cordons a checked member, or ends that. An operator's cordon stays.")
  maintenance(@Incoming() request: ClusterRequest): Promise<RegistrationResult> {
    return this.perform('maintenance', request);
  }

  @Action('add-check', 'addCheck', 'Adds a check to a member, or replaces the one with the same name or id.')
  addCheck(@Incoming() request: ClusterRequest): Promise<RegistrationResult> {
    return this.perform('add-check', request);
  }

  @Action('remove-check', 'removeCheck', 'Takes a check away from a member.')
  removeCheck(@Incoming() request: ClusterRequest): Promise<RegistrationResult> {
    return this.perform('remove-check', request);
  }

  @Action('report', 'reportCheck', 'Sets the result of a TTL check, and restarts its time.')
  report(@Incoming() request: ClusterRequest): Promise<RegistrationResult> {
    return this.perform('report', request);
  }

  private perform(kind: RegistrationKind, request: ClusterRequest): Promise<RegistrationResult> {
    return this.registrar.perform(registrationAction(kind, request.body), request);
  }
}
