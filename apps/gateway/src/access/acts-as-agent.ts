/** Decides whom a gateway lets act as an agent at the coordinators, once its gate has admitted the request. */
import type { IncomingMessage } from 'node:http';
import { type Access, AppError } from '@muster/service-host';
import type { Callers } from './caller.js';

export interface AgentCheck {
  readonly access: Pick<Access, 'isOpen'>;
  readonly callers: Callers;
}

/** Without tokens, only network access protects the coordinators, and many more callers can reach a gateway. */
export const mayActAsAgent = async (request: IncomingMessage, { access, callers }: AgentCheck): Promise<boolean> =>
  !access.isOpen || (await callers.caller(request))?.roles.includes('agent') === true;

/** `what` is a plural, such as `registrations`. */
export async function requireAgent(request: IncomingMessage, check: AgentCheck, what: string): Promise<void> {
  if (await mayActAsAgent(request, check)) return;
  throw new AppError(
    'FORBIDDEN',
    `a gateway that other machines can reach takes ${what} only with a token: set access.rolesFile, and send a token with the role agent`,
    { statusCode: 403 },
  );
}
