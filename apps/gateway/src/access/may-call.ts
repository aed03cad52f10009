/** Decides whether a caller may use a route. Pure. */
import type { ErrorBody } from '@muster/contracts';
import type { Allowed } from '../routes/route.js';
import type { Caller } from './caller.js';

/** The refusal, or null if the caller is allowed. */
export function whyNotAllowed(allow: Allowed, caller: Caller | undefined): ErrorBody | null {
  if (allow === 'anyone') return null;
  if (caller === undefined)
    return {
      statusCode: 401,
      code: 'UNAUTHENTICATED',
      message:
        'that is for callers who are signed in: open /login, or send Authorization: Bearer and an API key (`muster user add NAME --api-key`) or a token that this gateway knows from access.rolesFile; muster takes either from MUSTER_TOKEN or --token-file',
    };
  // Every person is at least a viewer. A token that may only post log records is not signed in.
  const role = allow === 'signed-in' ? 'viewer' : allow;
  if (caller.roles.includes(role) || caller.roles.includes('operator')) return null;
  return {
    statusCode: 403,
    code: 'FORBIDDEN',
    message: `that takes the role ${role}, and ${caller.name} has ${caller.roles.join(', ')}`,
  };
}
