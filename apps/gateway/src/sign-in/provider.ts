/**
 * Sign-in at an OpenID Connect provider: authorization code with PKCE. The state of the flow is kept in a cookie, so
 * only the browser that began it can complete it.
 */
import type { Logger } from '@muster/contracts';
import { egressFetch } from '@muster/net';
import { AppError } from '@muster/service-host';
import * as client from 'openid-client';
import type { z } from 'zod';
import { areComplete, type Claims, factsOf, merged, personOf } from './claims.js';
import type { Person } from './credential-reader.js';
import type { oidc } from './settings.js';

export type ProviderSettings = z.output<typeof oidc>;

export interface PendingSignIn {
  readonly verifier: string;
  readonly state: string;
  readonly nonce: string;
  /** Where to go afterwards. */
  readonly next: string;
}

/** Longest wait for an answer of the provider. Seconds. */
const ANSWER_S_MAX = 5;

export class Provider {
  private known: Promise<client.Configuration> | null = null;

  constructor(
    private readonly settings: ProviderSettings,
    private readonly issuer: string,
    private readonly logger: Logger,
  ) {}

  get label(): string {
    return this.settings.label;
  }

  /** The provider URL and the state for the callback. `here`: the gateway's URL as the browser sees it. */
  async begin(here: string, next: string): Promise<{ readonly url: string; readonly pending: PendingSignIn }> {
    const pending = {
      verifier: client.randomPKCECodeVerifier(),
      state: client.randomState(),
      nonce: client.randomNonce(),
      next,
    };
    const url = client.buildAuthorizationUrl(await this.configuration(), {
      redirect_uri: this.redirectUrl(here),
      scope: this.settings.scope,
      code_challenge: await client.calculatePKCECodeChallenge(pending.verifier),
      code_challenge_method: 'S256',
      state: pending.state,
      nonce: pending.nonce,
    });
    return { url: url.href, pending };
  }

  /** The user who signed in; null if they have no role here. `query` begins with `?`. */
  async end(here: string, query: string, { verifier, state, nonce }: PendingSignIn): Promise<Person | null> {
    const configuration = await this.configuration();
    const tokens = await client
      .authorizationCodeGrant(configuration, new URL(this.redirectUrl(here) + query), {
        pkceCodeVerifier: verifier,
        expectedState: state,
        expectedNonce: nonce,
        idTokenExpected: true,
      })
      .catch((error: unknown) => {
        const reason = messageOf(error);
        this.logger.warn({ issuer: this.issuer, reason }, 'the provider did not sign somebody in');
        throw new AppError('PROVIDER_REFUSED', `the provider did not sign you in (${reason}): begin again`, {
          statusCode: 401,
          cause: error,
        });
      });
    const { claims, failure } = await this.withUserInfo(configuration, tokens.claims() ?? {}, tokens.access_token);
    const person = personOf(claims, this.settings);
    if (person === null && failure !== undefined)
      throw new AppError(
        'PROVIDER_AWAY',
        `${this.issuer} does not say who you are (${failure}): try again in a minute`,
        {
          statusCode: 503,
        },
      );
    if (person === null)
      this.logger.warn(
        factsOf(claims, this.settings.groupsClaim),
        'somebody signed in at the provider, but no entry of oidc.operators or oidc.viewers matches these claims',
      );
    return person;
  }

  /** By the standard, groups and address come from the UserInfo endpoint. Many providers also put them in the token. */
  private async withUserInfo(
    configuration: client.Configuration,
    claims: Claims,
    token: string,
  ): Promise<{ readonly claims: Claims; readonly failure?: string }> {
    const hasEndpoint = configuration.serverMetadata().userinfo_endpoint !== undefined;
    if (!hasEndpoint || areComplete(claims, this.settings.groupsClaim)) return { claims };
    try {
      return { claims: merged(claims, await client.fetchUserInfo(configuration, token, String(claims['sub']))) };
    } catch (error) {
      const failure = messageOf(error);
      this.logger.warn({ reason: failure }, 'UserInfo cannot be read: only the claims of the ID token count');
      return { claims, failure };
    }
  }

  private redirectUrl(here: string): string {
    return this.settings.redirectUrl ?? `${here}/login/oidc/callback`;
  }

  /** Discovered on first use and again after a failure, so a provider outage does not stop the gateway. */
  private configuration(): Promise<client.Configuration> {
    const { clientId, clientSecret } = this.settings;
    const issuer = new URL(this.issuer);
    this.known ??= client
      .discovery(issuer, clientId, clientSecret, clientSecret === undefined ? undefined : bySecret(clientSecret), {
        timeout: ANSWER_S_MAX,
        [client.customFetch]: toProvider,
        // The operator opted in by configuring an http:// issuer.
        execute: issuer.protocol === 'http:' ? [client.allowInsecureRequests] : [],
      })
      .catch((error: unknown) => {
        this.known = null;
        throw new AppError(
          'PROVIDER_AWAY',
          `${this.issuer} does not answer as an OpenID Connect provider (${messageOf(error)}): try again in a minute`,
          { statusCode: 503, cause: error },
        );
      });
    return this.known;
  }
}

/** The configuration keeps it for keys, tokens and UserInfo. The only bodies of this flow are forms. */
const toProvider: client.CustomFetch = (url, { body, signal, ...init }) =>
  egressFetch(url, {
    ...init,
    body: body instanceof URLSearchParams ? body : undefined,
    signal: signal ?? AbortSignal.timeout(ANSWER_S_MAX * 1000),
  });

/** Sends the secret in the form where the provider takes that, else by HTTP Basic, which every provider must take. */
const bySecret =
  (secret: string): client.ClientAuth =>
  (server, ...request) => {
    const isPosted = server.token_endpoint_auth_methods_supported?.includes('client_secret_post') === true;
    return (isPosted ? client.ClientSecretPost(secret) : client.ClientSecretBasic(secret))(server, ...request);
  };

const REASON_CHARACTERS_MAX = 300;

/** The provider's error text, if it sent any. The library's messages only name the kind of failure. */
function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const said =
    error instanceof client.WWWAuthenticateChallengeError
      ? error.cause[0]?.parameters
      : error instanceof client.ResponseBodyError || error instanceof client.AuthorizationResponseError
        ? error
        : undefined;
  const details =
    said?.error === undefined
      ? [error.message, error.cause instanceof Error ? error.cause.message : undefined]
      : [said.error, said.error_description];
  return details
    .filter((detail) => detail !== undefined)
    .join(': ')
    .slice(0, REASON_CHARACTERS_MAX);
}
