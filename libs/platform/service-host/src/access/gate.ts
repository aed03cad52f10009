/** The one place that enforces the rules of routes. It runs before a body is read, and logs every action. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { unmappedIp } from '@muster/base';
import { FORWARDED_HEADER, type Logger } from '@muster/contracts';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { AppError } from '../app-error.js';
import { errorResponse } from '../error-response.js';
import { type GuardedAudience, isRead, ruleIn, type StatedRoute } from './route-rule.js';
import { whileAllowed } from './while-allowed.js';

export interface Admission {
  /** Null if the caller may go on. */
  readonly refusal: AppError | null;
  /** Who the credential shows the caller to be, for the log. */
  readonly caller?: string | undefined;
  /** The person whom a gateway names. */
  readonly speaksFor?: string | undefined;
}

export interface Entry {
  readonly allow: GuardedAudience;
  /** The matched pattern, so that no spelling of a path matters. */
  readonly path: string;
  readonly request: IncomingMessage;
  /** True for the repeated checks of a response that stays open. They must not extend a session. */
  readonly isRecheck: boolean;
}

/** How a service identifies its callers. */
export interface Gate {
  /** Null if the caller needs no credential. */
  admit(entry: Entry): Admission | null | Promise<Admission>;
  /** The routes of the raw and upgrade handlers, which check their callers themselves. */
  readonly outside?: readonly StatedRoute[];
}

/** The part of Fastify's request that the log of an action needs. */
interface ActionRequest {
  readonly raw: IncomingMessage;
  readonly params: unknown;
  readonly body: unknown;
}

const TEXT_CHARACTERS_MAX = 256;

export function enforce(app: NestFastifyApplication, gate: Gate, logger: Logger): void {
  const server = app.getHttpAdapter().getInstance();
  const actions = new WeakMap<IncomingMessage, object>();
  const note = (request: IncomingMessage, facts: object): void => {
    if (actions.has(request)) actions.set(request, { ...actions.get(request), ...facts });
  };
  server.addHook('onError', ({ raw }, _reply, error, done) => {
    note(raw, { code: errorResponse(error).body.code });
    done();
  });
  server.addHook('onRequest', async (request, reply) => {
    const { raw, method, routeOptions } = request;
    const allow = ruleIn(routeOptions.config)?.allow ?? 'anyone';
    if (allow === 'anyone' || allow === 'signed') return;
    const entry: Entry = { allow, path: routeOptions.url ?? '', request: raw, isRecheck: false };
    if (allow.startsWith('operator') && !isRead(method)) {
      actions.set(raw, { order: `${method} ${entry.path}`, address: unmappedIp(raw.socket.remoteAddress) });
      reply.raw.once('close', () => logAction(logger, request, reply.raw, actions.get(raw)));
    }
    const admission = await gate.admit(entry);
    if (admission === null) return;
    const { refusal, ...who } = admission;
    note(raw, who);
    if (refusal !== null) throw refusal;
    if (isRead(method))
      whileAllowed(
        reply.raw,
        async () => ((await gate.admit({ ...entry, isRecheck: true }))?.refusal ?? null) === null,
      );
  });
}

function logAction(
  logger: Logger,
  { raw, params, body }: ActionRequest,
  response: ServerResponse,
  known?: object,
): void {
  const statusCode = response.headersSent ? response.statusCode : null;
  const outcome = statusCode === null || statusCode >= 500 ? 'unknown' : statusCode >= 400 ? 'refused' : 'done';
  const facts = {
    ...known,
    // Logged as `member`, because `nodeId` names the process that writes the log.
    member: textIn(params, 'nodeId') ?? textIn(body, 'nodeId') ?? textIn(body, 'to'),
    claimedBy: textIn(body, 'by'),
    reason: textIn(body, 'reason'),
    forwardedBy: textIn(raw.headers, FORWARDED_HEADER),
    outcome,
    statusCode,
  };
  if (outcome === 'done') logger.info(facts, 'an order was carried out');
  else logger.warn(facts, outcome === 'refused' ? 'an order was refused' : 'an order got no result');
}

function textIn(fields: unknown, name: string): string | undefined {
  const value = (fields as Readonly<Record<string, unknown>> | null | undefined)?.[name];
  return typeof value === 'string' && value !== '' ? value.slice(0, TEXT_CHARACTERS_MAX) : undefined;
}
