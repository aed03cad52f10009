/** Checks a request's credential against the required role. Without configured tokens everything is allowed. */
import type { ErrorBody } from '@muster/contracts';
import { AppError } from '../app-error.js';
import { errorResponse } from '../error-response.js';
import {
  type MemberClaim,
  type Grant,
  grantFor,
  mayAct,
  mayClaim,
  maySpeakFor,
  passesOf,
  type Role,
  type Token,
  tokensOfSecret,
} from './tokens.js';

export interface AccessOptions {
  /** The current tokens; null if access is open. */
  readonly tokens: () => readonly Token[] | null;
  /** The current cluster secrets, if the service has any. */
  readonly secrets?: () => readonly string[];
  /** The address that this service announces, if it takes passes. */
  readonly ownUrl?: string | undefined;
}

/** A node id, or a member with its service. */
type Subject = string | MemberClaim;

const WHERE_FROM: Readonly<Record<Role, string>> = {
  agent:
    "set the option token of the member's agent; the preload, muster and Muster's own services take it from MUSTER_TOKEN, the services also from access.tokenFile",
  viewer: 'send Authorization: Bearer and a token; muster takes it from MUSTER_TOKEN or --token-file',
  operator: 'send Authorization: Bearer and a token; muster takes it from MUSTER_TOKEN or --token-file',
  writer: 'send Authorization: Bearer and a token',
  metrics: 'send Authorization: Bearer and a token; Prometheus takes it from authorization.credentials_file',
  gateway: 'set MUSTER_TOKEN or access.tokenFile at the gateway',
};

export class Access {
  private known:
    | { tokens: readonly Token[]; secrets: readonly string[] | undefined; all: readonly Token[] }
    | undefined;

  private readonly listeners: (() => void)[] = [];

  private serviceOf: (nodeId: string) => string | undefined = () => undefined;

  constructor(private readonly options: AccessOptions) {}

  /**
   * For a service that keeps the members. A token may then act for a known member only if it covers that member's
   * service.
   */
  followMembers(serviceOf: (nodeId: string) => string | undefined): void {
    this.serviceOf = serviceOf;
  }

  /** Open connections subscribe to this, to check their callers again after the tokens change. */
  onReload(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** To be called after the tokens changed. */
  reloaded(): void {
    for (const listener of this.listeners) listener();
  }

  /** Nobody needs a token. */
  get isOpen(): boolean {
    return this.options.tokens() === null;
  }

  /** What a credential grants; null if it is missing or unknown, or if access is open. */
  grant(authorization: string | undefined): Grant | null {
    const tokens = this.options.tokens();
    if (tokens === null || authorization === undefined || authorization === '') return null;
    return grantFor(this.withDerived(tokens), authorization);
  }

  /** Throws unless `authorization` grants the role, and for an agent the nodes and their services. */
  check(role: Role, authorization: string | undefined, subjects: readonly Subject[] = []): void {
    const refusal = this.why(role, authorization, subjects);
    if (refusal !== null) throw refusal;
  }

  /** The refusal, or null if access is granted. */
  why(role: Role, authorization: string | undefined, subjects: readonly Subject[] = []): AppError | null {
    const tokens = this.options.tokens();
    if (tokens === null) return null;
    if (authorization === undefined || authorization === '')
      return new AppError('UNAUTHENTICATED', `that takes a token with the role ${role}: ${WHERE_FROM[role]}`, {
        statusCode: 401,
      });
    const grant: Grant | null = grantFor(this.withDerived(tokens), authorization);
    if (grant === null)
      return new AppError('UNAUTHENTICATED', `that token is unknown or was revoked: ${WHERE_FROM[role]}`, {
        statusCode: 401,
      });
    if (!mayAct(grant, role))
      return new AppError('FORBIDDEN', `that takes the role ${role}, and the token has ${grant.roles.join(', ')}`, {
        statusCode: 403,
      });
    const nodeIds = subjects.map((one) => (typeof one === 'string' ? one : one.nodeId));
    const other = nodeIds.find((nodeId) => !maySpeakFor(grant, nodeId));
    if (other !== undefined)
      return new AppError(
        'FORBIDDEN',
        `the token is one for ${grant.nodes?.join(', ')}, and not for '${other.slice(0, 128)}'`,
        { statusCode: 403 },
      );
    const claim = subjects.filter((one) => typeof one !== 'string').find((one) => !mayClaim(grant, one));
    if (claim === undefined) return this.whyNotOwn(grant, nodeIds);
    const service = claim.service.slice(0, 64);
    return new AppError(
      'FORBIDDEN',
      `the token is not one for the service '${service}': if it should be, add service:${service} to its line in access.rolesFile`,
      { statusCode: 403 },
    );
  }

  /** Like `why`, as a response body. */
  whyBody(role: Role, authorization: string | undefined, subjects: readonly Subject[] = []): ErrorBody | null {
    const refusal = this.why(role, authorization, subjects);
    return refusal === null ? null : errorResponse(refusal).body;
  }

  /** The service that a request claims for a member is not trusted: the agreed record decides. */
  private whyNotOwn(grant: Grant, nodeIds: readonly string[]): AppError | null {
    const foreign = nodeIds.find((nodeId) => {
      const service = this.serviceOf(nodeId);
      return service !== undefined && !mayClaim(grant, { nodeId, service });
    });
    if (foreign === undefined) return null;
    return new AppError(
      'FORBIDDEN',
      `'${foreign}' is a member of a service that the token is not for: choose another node id, or free this one with \`muster forget ${foreign}\` once that member has ended`,
      { statusCode: 403 },
    );
  }

  /** The tokens of the file, those that follow from the secrets, and the passes of both. */
  private withDerived(tokens: readonly Token[]): readonly Token[] {
    const { ownUrl } = this.options;
    const secrets = this.options.secrets?.();
    if (this.known?.tokens === tokens && this.known.secrets === secrets) return this.known.all;
    const own = [...tokens, ...(secrets ?? []).flatMap(tokensOfSecret)];
    const all = ownUrl === undefined ? own : [...own, ...own.flatMap((token) => passesOf(token, ownUrl))];
    this.known = { tokens, secrets, all };
    return all;
  }
}
