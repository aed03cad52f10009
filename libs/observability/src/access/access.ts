/** Checks a request's credential against the required role. Without configured tokens everything is allowed. */
import type { ErrorBody } from '@muster/contracts';
import { AppError } from '../app-error.js';
import { errorResponse } from '../error-response.js';
import { type Grant, grantFor, mayAct, maySpeakFor, type Role, type Token, tokensOfSecret } from './tokens.js';

export interface AccessOptions {
  /** The current tokens; null if access is open. */
  readonly tokens: () => readonly Token[] | null;
  /** The current cluster secrets, if the service has any. */
  readonly secrets?: () => readonly string[];
}

const WHERE_FROM: Readonly<Record<Role, string>> = {
  agent: 'set MUSTER_TOKEN or access.tokenFile at the member, or the option token of its agent',
  viewer: 'send Authorization: Bearer and a token; muster takes it from MUSTER_TOKEN or --token-file',
  operator: 'send Authorization: Bearer and a token; muster takes it from MUSTER_TOKEN or --token-file',
  gateway: 'set MUSTER_TOKEN or access.tokenFile at the gateway',
};

export class Access {
  private secrets: readonly string[] = [];
  private ofSecrets: readonly Token[] = [];

  constructor(private readonly options: AccessOptions) {}

  /** Nobody needs a token. */
  get isOpen(): boolean {
    return this.options.tokens() === null;
  }

  /** What a credential grants; null if it is missing or unknown, or if access is open. */
  grant(authorization: string | undefined): Grant | null {
    const tokens = this.options.tokens();
    if (tokens === null || authorization === undefined || authorization === '') return null;
    return grantFor([...tokens, ...this.tokensOfSecrets()], authorization);
  }

  /** Throws unless `authorization` grants the role, and for an agent the nodes. */
  check(role: Role, authorization: string | undefined, nodeIds: readonly string[] = []): void {
    const refusal = this.why(role, authorization, nodeIds);
    if (refusal !== null) throw refusal;
  }

  /** The refusal, or null if access is granted. */
  why(role: Role, authorization: string | undefined, nodeIds: readonly string[] = []): AppError | null {
    const tokens = this.options.tokens();
    if (tokens === null) return null;
    if (authorization === undefined || authorization === '')
      return new AppError('UNAUTHENTICATED', `that takes a token with the role ${role}: ${WHERE_FROM[role]}`, {
        statusCode: 401,
      });
    const grant: Grant | null = grantFor([...tokens, ...this.tokensOfSecrets()], authorization);
    if (grant === null)
      return new AppError('UNAUTHENTICATED', `that token is unknown or was revoked: ${WHERE_FROM[role]}`, {
        statusCode: 401,
      });
    if (!mayAct(grant, role))
      return new AppError('FORBIDDEN', `that takes the role ${role}, and the token has ${grant.roles.join(', ')}`, {
        statusCode: 403,
      });
    const other = nodeIds.find((nodeId) => !maySpeakFor(grant, nodeId));
    if (other !== undefined)
      return new AppError(
        'FORBIDDEN',
        `the token is one for ${grant.nodes?.join(', ')}, and not for '${other.slice(0, 128)}'`,
        { statusCode: 403 },
      );
    return null;
  }

  /** Like `why`, as a response body. */
  whyBody(role: Role, authorization: string | undefined, nodeIds: readonly string[] = []): ErrorBody | null {
    const refusal = this.why(role, authorization, nodeIds);
    return refusal === null ? null : errorResponse(refusal).body;
  }

  private tokensOfSecrets(): readonly Token[] {
    const secrets = this.options.secrets?.() ?? [];
    if (secrets !== this.secrets) this.ofSecrets = secrets.flatMap(tokensOfSecret);
    this.secrets = secrets;
    return this.ofSecrets;
  }
}
