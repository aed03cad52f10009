/** The gates of the services that know callers by their tokens alone: coordinators, producers and consumers. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { SPEAKS_FOR_HEADER } from '@muster/contracts';
import { AppError } from '../app-error.js';
import { METRICS_PATH } from '../self-answers.js';
import type { HostedConfig, ServiceHost } from '../service-host.js';
import type { Access } from './access.js';
import { accessOf } from './access-of.js';
import { anonymousCheck, isLocal } from './anonymous.js';
import type { Admission, Entry } from './gate.js';
import { type Audience, canBeOpened, isOpenedBy, roleFor } from './route-rule.js';
import { mayAct, nameOf, type Role } from './tokens.js';

interface TokenGate {
  admit(entry: Entry): Admission | null;
}

/** Whether a rule that names another role admits this credential as an agent. */
export function admitsAsAgent(allow: Audience, access: Access, authorization: string | undefined): boolean {
  const grant = allow === 'reader-or-agent' ? access.grant(authorization) : null;
  return grant !== null && mayAct(grant, 'agent');
}

/** The user on whose behalf a gateway calls; undefined for a direct caller. */
export function speaksFor(headers: IncomingHttpHeaders): string | undefined {
  const name = headers[SPEAKS_FOR_HEADER];
  if (typeof name !== 'string') return undefined;
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

export function tokenGate(access: Access, config: HostedConfig, { service, logger }: ServiceHost): TokenGate {
  const whyNotAnonymous = anonymousCheck(config, service, logger);
  return {
    admit: (entry) => {
      const { allow, request } = entry;
      if (!access.isOpen && !isOpenedBy(config.access ?? {}, allow)) return byToken(access, entry);
      // A foreign page has no token, so a caller with one may use any host name.
      const refusal = access.grant(request.headers.authorization) === null ? whyNotAnonymous(allow, request) : null;
      if (refusal !== null) return { refusal };
      return access.isOpen && !canBeOpened(allow) ? byToken(access, entry) : null;
    },
  };
}

/**
 * For producers and consumers, which take passes. Without tokens, their operator routes serve only their own machine,
 * also under `access.open`: a restore can replace all records.
 */
export function dataGate(config: HostedConfig, host: ServiceHost): TokenGate {
  const access = passingAccessOf(config, host);
  const gate = tokenGate(access, config, host);
  const onlyLocal = `this ${host.service} has no tokens, so it allows that only from its own machine or container: run the command there, or set access.rolesFile at the ${host.service}`;
  return {
    admit: (entry) => {
      if (access.isOpen && !canBeOpened(entry.allow) && !isLocal(entry.request))
        return { refusal: new AppError('FORBIDDEN', onlyLocal, { statusCode: 403 }) };
      const admission = gate.admit(entry);
      const role = roleFor(entry.allow);
      if (admission?.refusal?.code !== 'UNAUTHENTICATED' || !isAllowedAtGateway(entry.request, role)) return admission;
      const message = `the gateway allowed the request, but this ${host.service} refuses the gateway's own token: set access.tokenFile or MUSTER_TOKEN at the gateway to a token that has the role ${role} in the ${host.service}'s access.rolesFile`;
      return { ...admission, refusal: new AppError('UNAUTHENTICATED', message, { statusCode: 401 }) };
    },
  };
}

/**
 * Gives the refusal for a caller of `/metrics`, or null. That path answers before a service's own gate exists. It takes
 * passes at every service, because `muster doctor` has the addresses from the membership.
 */
export function metricsGate(config: HostedConfig, host: ServiceHost): (request: IncomingMessage) => AppError | null {
  const gate = tokenGate(passingAccessOf(config, host), config, host);
  return (request) => gate.admit({ allow: 'scraper', path: METRICS_PATH, request, isRecheck: false })?.refusal ?? null;
}

/** Gives the refusal for a direct lane at a service without tokens, or null. A lane checks a token itself. */
export function laneGate(config: HostedConfig, host: ServiceHost): (request: IncomingMessage) => AppError | null {
  const whyNotAnonymous = anonymousCheck(config, host.service, host.logger);
  return (request) => (config.access?.rolesFile === undefined ? whyNotAnonymous('agent', request) : null);
}

const passingAccessOf = ({ access = {}, cluster = {} }: HostedConfig, { logger, httpUrl }: ServiceHost): Access =>
  accessOf({ access, cluster }, logger, httpUrl);

function byToken(access: Access, { allow, request: { headers } }: Entry): Admission | null {
  const person = allow === 'operator-or-gateway' ? speaksFor(headers) : undefined;
  const role = person === undefined ? roleFor(allow) : 'gateway';
  if (admitsAsAgent(allow, access, headers.authorization)) return null;
  const grant = access.grant(headers.authorization);
  return {
    refusal: access.why(role, headers.authorization),
    caller: grant === null ? undefined : nameOf(grant),
    speaksFor: person?.slice(0, 128),
  };
}

/** A gateway sends a pass for such a caller. Anybody can send this header, so it only chooses the text of a refusal. */
function isAllowedAtGateway({ headers }: IncomingMessage, role: Role): boolean {
  if (role !== 'viewer' && role !== 'writer') return false;
  const roles = String(headers['x-muster-roles'] ?? '').split(',');
  return roles.includes(role) || roles.includes('operator');
}
