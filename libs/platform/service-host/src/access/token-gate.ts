/** The gates of the services that know callers by their tokens alone: coordinators, producers and consumers. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { ConfigError } from '@muster/config';
import { SPEAKS_FOR_HEADER } from '@muster/contracts';
import { Gauge } from 'prom-client';
import { AppError } from '../app-error.js';
import { METRICS_PATH } from '../self-answers.js';
import type { HostedConfig, ServiceHost } from '../service-host.js';
import type { Access } from './access.js';
import { type AccessConfig, accessOf, closedBy } from './access-of.js';
import type { Admission, Entry, Gate } from './gate.js';
import type { Audience } from './route-rule.js';
import { mayAct, nameOf, type Role } from './tokens.js';

export type Openness = Pick<AccessConfig['access'], 'openReads' | 'openPosts' | 'openMetrics'>;

/** The role that a rule requires under these settings; null for none. */
export function roleFor(allow: Audience, openness: Openness): Exclude<Role, 'gateway'> | null {
  const { openReads, openPosts = true, openMetrics = true } = openness;
  switch (allow) {
    case 'anyone':
    case 'signed':
      return null;
    case 'reader':
    case 'reader-or-agent':
      return openReads ? null : 'viewer';
    case 'agent-reader':
      return openReads ? null : 'agent';
    case 'scraper':
      return openMetrics ? null : 'metrics';
    case 'poster':
      return openPosts ? null : 'writer';
    case 'operator-or-gateway':
      return 'operator';
    case 'viewer':
    case 'agent':
    case 'operator':
      return allow;
  }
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

/** Without tokens, everybody may do everything. */
export const tokenGate = (access: Access, openness: Openness): Gate => ({
  admit: (entry) => byToken(access, openness, entry),
});

/**
 * For producers and consumers, whose port is often open to a whole network: without tokens, what needs a role is
 * allowed only from their own machine. An unusable token file closes those routes, and stops nothing else, because
 * shared settings may name a file that only coordinators and gateways have.
 */
export function dataGate(config: AccessConfig, host: ServiceHost): { admit(entry: Entry): Admission | null } {
  let access: Access | undefined;
  const tokens = (): Access | string => {
    try {
      return (access ??= accessOf(config, host.logger, host.httpUrl));
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      return error.problems.join('; ');
    }
  };
  const { rolesFile } = config.access;
  const problem = closedBy(config.access) === undefined ? null : tokens();
  if (typeof problem === 'string')
    host.logger.error({ problem }, 'access is closed, and no token is known: closed routes refuse other machines');
  const onlyLocal = `this ${host.service} has no tokens, so it allows that only from its own machine or container: run the command there, or set access.rolesFile at the ${host.service}`;
  return {
    admit: (entry) => {
      const role = roleFor(entry.allow, config.access);
      if (role === null) return null;
      if (rolesFile === undefined) return isLocal(entry.request) ? { refusal: null } : forbidden(onlyLocal);
      const known = tokens();
      if (typeof known === 'string') return forbidden(known);
      const admission = byToken(known, config.access, entry);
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
export function metricsGate(
  { access, cluster = {} }: HostedConfig,
  host: ServiceHost,
): ((request: IncomingMessage) => AppError | null) | undefined {
  if (access?.openMetrics !== false) return undefined;
  const gate = dataGate({ access, cluster }, host);
  return (request) => gate.admit({ allow: 'scraper', path: METRICS_PATH, request, isRecheck: false })?.refusal ?? null;
}

/** Lets `muster doctor` find the service at which a setting was forgotten. */
export function exposeOpenness({ metrics }: ServiceHost, openness: Openness): void {
  const { openReads, openPosts = true, openMetrics = true } = openness;
  const open = new Gauge({
    name: 'access_open',
    help: '1 if this service needs no credential for reads (access.openReads), posted log records (access.openPosts) or metrics (access.openMetrics).',
    labelNames: ['to'],
    registers: [metrics],
  });
  open.set({ to: 'reads' }, openReads ? 1 : 0);
  open.set({ to: 'posts' }, openPosts ? 1 : 0);
  open.set({ to: 'metrics' }, openMetrics ? 1 : 0);
}

function byToken(access: Access, openness: Openness, { allow, request: { headers } }: Entry): Admission | null {
  const person = allow === 'operator-or-gateway' ? speaksFor(headers) : undefined;
  const role = person === undefined ? roleFor(allow, openness) : 'gateway';
  if (role === null || admitsAsAgent(allow, access, headers.authorization)) return null;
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

const forbidden = (message: string): Admission => ({
  refusal: new AppError('FORBIDDEN', message, { statusCode: 403 }),
});

const isLocal = ({ socket, headers }: IncomingMessage): boolean =>
  socket.remoteAddress !== undefined &&
  socket.remoteAddress === socket.localAddress &&
  headers['x-forwarded-for'] === undefined &&
  headers.forwarded === undefined;
