/** What the claims of a provider say about a person: name, groups and role. Pure. */
import type { Person } from './credential-reader.js';

export type Claims = Readonly<Record<string, unknown>>;

export interface RoleRules {
  readonly groupsClaim: string;
  readonly operators: readonly string[];
  readonly viewers: readonly string[];
}

const GROUPS_LOGGED_MAX = 20;
const ADDRESS_CLAIMS = new Set(['email', 'email_verified', 'xms_edov']);

/** Assigns a role by groups, `sub:<subject>`, `hd:<domain>` or verified e-mail address. Null if no list matches. */
export function personOf(claims: Claims, { groupsClaim, operators, viewers }: RoleRules): Person | null {
  const [sub, email, chosen] = [textOf(claims['sub']), verifiedAddress(claims), textOf(claims['preferred_username'])];
  // Keycloak writes groups as paths: `/team`.
  const groups = groupsIn(claims, groupsClaim).flatMap((group) => [group, group.replace(/^\//, '')]);
  const identities = new Set([...groups, `sub:${sub}`]);
  const domain = workspaceOf(claims);
  const caseless = new Set([email, domain && `hd:${domain}`].flatMap((text) => (text ? [folded(text)] : [])));
  const isIn = (list: readonly string[]): boolean =>
    list.some((one) => identities.has(one) || caseless.has(folded(one)));
  const isEverybody = viewers.includes('*') && isOfStaff(claims, [...operators, ...viewers]);
  const role = isIn(operators) ? 'operator' : isEverybody || isIn(viewers) ? 'viewer' : null;
  if (role === null || sub === undefined) return null;
  // Operator actions are attributed to this name, so a self-chosen username always gets the subject appended.
  return { name: (email ?? (chosen === undefined ? sub : `${chosen} (${sub})`)).slice(0, 128), role };
}

/**
 * Anybody can have an account at Google, so there `*` means the organisations of the listed addresses. The claim `hd`
 * proves that, and an address does not: a private account may have one at any domain.
 */
function isOfStaff(claims: Claims, listed: readonly string[]): boolean {
  if (!isFromGoogle(claims)) return true;
  const domain = workspaceOf(claims);
  return domain !== undefined && listed.some((entry) => folded(entry).endsWith(`@${folded(domain)}`));
}

const isFromGoogle = ({ iss }: Claims): boolean =>
  iss === 'https://accounts.google.com' || iss === 'accounts.google.com';

/** The domain of the Google Workspace that manages the account; undefined for a private one. */
const workspaceOf = (claims: Claims): string | undefined => (isFromGoogle(claims) ? textOf(claims['hd']) : undefined);

/** True if the ID token leaves nothing for the UserInfo endpoint to add. */
export const areComplete = (claims: Claims, groupsClaim: string): boolean =>
  claimAt(claims, groupsClaim) !== undefined && verifiedAddress(claims) !== undefined;

/** The ID token takes precedence. An e-mail address and its verified flag always come from the same source. */
export function merged(idToken: Claims, userInfo: Claims): Claims {
  const source = verifiedAddress(idToken) === undefined && userInfo['email'] !== undefined ? userInfo : idToken;
  const entries = [
    ...Object.entries({ ...userInfo, ...idToken }).filter(([name]) => !ADDRESS_CLAIMS.has(name)),
    ...Object.entries(source).filter(([name]) => ADDRESS_CLAIMS.has(name)),
  ];
  return Object.fromEntries(entries);
}

/** For the log line about a person without a role: what an operator needs to correct the settings. */
export function factsOf(claims: Claims, groupsClaim: string): Readonly<Record<string, unknown>> {
  const groups = groupsIn(claims, groupsClaim);
  return {
    subject: claims['sub'],
    claims: Object.keys(claims).toSorted(),
    groupsClaim,
    groups: groups.slice(0, GROUPS_LOGGED_MAX),
    groupCount: groups.length,
    email: claims['email'],
    hd: workspaceOf(claims),
    isEmailVerified: verifiedAddress(claims) !== undefined,
  };
}

const textOf = (value: unknown): string | undefined => (typeof value === 'string' && value !== '' ? value : undefined);

/** Only ASCII: other letters would make different addresses equal, as the Kelvin sign and `k`. */
const folded = (address: string): string => address.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());

/** Amazon Cognito sends the flag as text. Entra ID has `xms_edov` instead, if it is asked to send it. */
function verifiedAddress({ email, email_verified: isVerified, xms_edov: isOwned }: Claims): string | undefined {
  const flag = isVerified ?? isOwned;
  return flag === true || flag === 'true' ? textOf(email) : undefined;
}

const groupsIn = (claims: Claims, name: string): string[] =>
  [claimAt(claims, name)].flat().filter((group) => typeof group === 'string');

/** A name with dots is a path, unless a claim has just that name, as those of Auth0 do. */
function claimAt(claims: Claims, name: string): unknown {
  if (Object.hasOwn(claims, name)) return claims[name];
  for (const [key, inner] of Object.entries(claims)) {
    if (!name.startsWith(`${key}.`) || typeof inner !== 'object' || inner === null) continue;
    const found = claimAt(inner as Claims, name.slice(key.length + 1));
    if (found !== undefined) return found;
  }
  return undefined;
}
