/** Identifies the callers of the gateway's own routes, by any kind of credential. */
import {
  type Access,
  type Admission,
  admitsAsAgent,
  AGENT_LANE,
  AppError,
  type Entry,
  type Gate,
  type Openness,
  roleFor,
  type StatedRoute,
} from '@muster/service-host';
import type { Callers } from './access/caller.js';
import { whyNotAllowed } from './access/may-call.js';
import { takeConsulToken } from './discovery/consul-queries.js';
import { BUILT_IN_ROUTES } from './routes/route.js';

export interface GateParts {
  readonly access: Access;
  readonly callers: Callers;
  readonly openness: Openness;
  /** Whether there are users, API keys or a provider now. */
  readonly hasSignIn: () => boolean;
  /** True for a gateway that keeps the members itself. */
  readonly takesLanes: boolean;
}

export function gatewayGate({ access, callers, openness, hasSignIn, takesLanes }: GateParts): Gate {
  const admitCaller = async (role: 'viewer' | 'writer' | 'operator', entry: Entry): Promise<Admission> => {
    const caller = await callers.caller(entry.request, { isUse: !entry.isRecheck });
    const body = whyNotAllowed(role, caller);
    const refusal = body === null ? null : new AppError(body.code, body.message, { statusCode: body.statusCode });
    return { refusal, caller: caller?.name };
  };
  return {
    outside: [...PROXIED, ...(takesLanes ? [AGENT_LANE] : [])],
    admit: (entry) => {
      const { allow, path, request } = entry;
      const role = roleFor(allow, openness);
      // Viewer routes stay open if the gateway has neither tokens nor sign-in, since nobody could authenticate.
      if (role === null || (allow === 'viewer' && access.isOpen && !hasSignIn())) return null;
      takeConsulToken(path, request);
      if (admitsAsAgent(allow, access, request.headers.authorization)) return null;
      if (role === 'agent' || role === 'metrics') return { refusal: access.why(role, request.headers.authorization) };
      return admitCaller(role, entry);
    },
  };
}

const PROXIED: readonly StatedRoute[] = BUILT_IN_ROUTES.flatMap(({ prefix, exact, methods, audience, bodyBytesMax }) =>
  (exact === true ? [prefix] : [prefix, `${prefix}/*`]).flatMap((path) =>
    methods.map((method) => ({ method, path, allow: audience, bodyBytesMax })),
  ),
);
