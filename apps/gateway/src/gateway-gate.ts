/** Identifies the callers of the gateway's own routes, by any kind of credential. */
import {
  type Access,
  type Admission,
  admitsAsAgent,
  AGENT_LANE,
  type AnonymousCheck,
  AppError,
  type Entry,
  type Exceptions,
  type Gate,
  isOpenedBy,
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
  readonly exceptions: Exceptions;
  readonly whyNotAnonymous: AnonymousCheck;
  /** Whether there are users, API keys or a provider now. */
  readonly hasSignIn: () => boolean;
  /** True for a gateway that keeps the members itself. */
  readonly takesLanes: boolean;
}

export function gatewayGate({ access, callers, exceptions, whyNotAnonymous, hasSignIn, takesLanes }: GateParts): Gate {
  const needsCredential = ({ allow }: Entry): boolean => {
    if (!access.isOpen) return !isOpenedBy(exceptions, allow);
    // Without tokens, people still sign in for actions. Viewer routes need no sign-in while nobody can sign in.
    return roleFor(allow) === 'operator' || (allow === 'viewer' && hasSignIn());
  };
  /** `unknown` is the refusal for a caller without a credential. Default: a request to sign in. */
  const admitCaller = async (
    role: 'viewer' | 'writer' | 'operator',
    entry: Entry,
    unknown?: AppError,
  ): Promise<Admission> => {
    const caller = await callers.caller(entry.request, { isUse: !entry.isRecheck });
    if (caller === undefined && unknown !== undefined) return { refusal: unknown };
    const body = whyNotAllowed(role, caller);
    const refusal = body === null ? null : new AppError(body.code, body.message, { statusCode: body.statusCode });
    return { refusal, caller: caller?.name };
  };
  return {
    outside: [...PROXIED, ...(takesLanes ? [AGENT_LANE] : [])],
    admit: (entry) => {
      const { allow, path, request } = entry;
      const asAnonymous = needsCredential(entry) ? undefined : whyNotAnonymous(allow, request);
      if (asAnonymous === null) return null;
      takeConsulToken(path, request);
      if (admitsAsAgent(allow, access, request.headers.authorization)) return null;
      const role = roleFor(allow);
      if (role === 'agent' || role === 'metrics')
        return { refusal: access.isOpen ? (asAnonymous ?? null) : access.why(role, request.headers.authorization) };
      // Where people can sign in, a stranger is told to do that.
      const canSignIn = asAnonymous?.code === 'LOCAL_ONLY' && hasSignIn();
      return admitCaller(role, entry, canSignIn ? undefined : asAnonymous);
    },
  };
}

const PROXIED: readonly StatedRoute[] = BUILT_IN_ROUTES.flatMap(({ prefix, exact, methods, audience, bodyBytesMax }) =>
  (exact === true ? [prefix] : [prefix, `${prefix}/*`]).flatMap((path) =>
    methods.map((method) => ({ method, path, allow: audience, bodyBytesMax })),
  ),
);
