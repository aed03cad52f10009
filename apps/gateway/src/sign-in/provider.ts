/**
 * Sign-in at an OpenID Connect provider: authorization code with PKCE. The state of the flow is kept in a cookie, so
 * only the browser that began it can complete it.
 */
import { AppError } from '@muster/observability';
import * as client from 'openid-client';
import type { z } from 'zod';
import type { Person } from './proofs.js';
import type { oidc } from './settings.js';

export type ProviderSettings = z.output<typeof oidc>;

export interface Journey {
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
  ) {}

  get label(): string {
    return this.settings.label;
  }

  /** The provider URL and the state for the callback. `here`: the gateway's origin as the browser sees it. */
  async begin(here: string, next: string): Promise<{ readonly url: string; readonly journey: Journey }> {
    const journey = {
      verifier: client.randomPKCECodeVerifier(),
      state: client.randomState(),
      nonce: client.randomNonce(),
      next,
    };
    const url = client.buildAuthorizationUrl(await this.configuration(), {
      redirect_uri: this.redirectUrl(here),
      scope: this.settings.scope,
      code_challenge: await client.calculatePKCECodeChallenge(journey.verifier),
      code_challenge_method: 'S256',
      state: journey.state,
      nonce: journey.nonce,
    });
    return { url: url.href, journey };
  }

  /** The user who signed in; null if they have no role here. `query` begins with `?`. */
  async end(here: string, query: string, { verifier, state, nonce }: Journey): Promise<Person | null> {
    const configuration = await this.configuration();
    const tokens = await client
      .authorizationCodeGrant(configuration, new URL(this.redirectUrl(here) + query), {
        pkceCodeVerifier: verifier,
        expectedState: state,
        expectedNonce: nonce,
        idTokenExpected: true,
      })
      .catch((error: unknown) => {
        throw new AppError('PROVIDER_REFUSED', `the provider did not sign you in (${messageOf(error)}): begin again`, {
          statusCode: 401,
          cause: error,
        });
      });
    return personOf(tokens.claims() ?? {}, this.settings);
  }

  private redirectUrl(here: string): string {
    return this.settings.redirectUrl ?? `${here}/login/oidc/callback`;
  }

  /** Discovered on first use and again after a failure, so a provider outage does not stop the gateway. */
  private configuration(): Promise<client.Configuration> {
    const { clientId, clientSecret } = this.settings;
    const issuer = new URL(this.issuer);
    this.known ??= client
      .discovery(issuer, clientId, clientSecret, undefined, {
        timeout: ANSWER_S_MAX,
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

/** Assigns a role by groups, `sub:<subject>` or verified e-mail address. Null if no list matches. Pure. */
export function personOf(
  claims: Readonly<Record<string, unknown>>,
  { groupsClaim, operators, viewers }: Pick<ProviderSettings, 'groupsClaim' | 'operators' | 'viewers'>,
): Person | null {
  const word = (name: string): string[] => (typeof claims[name] === 'string' ? [claims[name]] : []);
  const email = claims['email_verified'] === true ? word('email') : [];
  const groups = [claims[groupsClaim]].flat().filter((group) => typeof group === 'string');
  const [sub = ''] = word('sub');
  const words = new Set([...groups, `sub:${sub}`, ...email]);
  const isIn = (list: readonly string[]): boolean => list.some((one) => words.has(one));
  const role = isIn(operators) ? 'operator' : viewers.includes('*') || isIn(viewers) ? 'viewer' : null;
  // Orders are attributed to this name, so a self-chosen username always gets the subject appended.
  const [name] = [...email, ...word('preferred_username').map((chosen) => `${chosen} (${sub})`), sub];
  return role === null || name === undefined || sub === '' ? null : { name: name.slice(0, 128), role };
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
