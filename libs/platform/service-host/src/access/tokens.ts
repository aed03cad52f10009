/**
 * Maps credentials to roles. Pure except for hashing.
 *
 * Tokens are kept as digests, so that none can get into a log or an error.
 */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { listedLines, passOfDigest } from '@muster/config';
import { listOwnNames, OWN_SERVICES, serviceSchema } from '@muster/contracts';
import { withoutPin } from '@muster/net';

/**
 * `agent`: beats and direct lanes. `viewer`: protected reads. `writer`: protected posts of log records. `operator`:
 * operator actions, reads and posts. `gateway`: actions on members on behalf of a named, signed-in user.
 * `metrics`: protected `/metrics`.
 */
export const ROLES = ['agent', 'viewer', 'operator', 'gateway', 'writer', 'metrics'] as const;
export type Role = (typeof ROLES)[number];

/** The services of Muster itself. */
const OWN_NAMES = OWN_SERVICES.flatMap(listOwnNames);

export interface Grant {
  readonly roles: readonly Role[];
  /** Node ids that an agent may use: exact, or prefixes ending in `*`. Null: any. */
  readonly nodes: readonly string[] | null;
  /** Services that an agent may announce. Absent: see `mayClaim`. */
  readonly services?: readonly string[];
  readonly name?: string;
}
/** The identity that a heartbeat claims for its sender. */
export interface MemberClaim {
  readonly nodeId: string;
  readonly service: string;
}
export interface Token extends Grant {
  readonly digest: Buffer;
}
export type ReadTokens =
  | { readonly kind: 'tokens'; readonly tokens: readonly Token[] }
  | { readonly kind: 'unreadable'; readonly problems: readonly string[] };

export const TOKEN_CHARACTERS_MIN = 16;
const ID_BYTES = 4;
const NODE = /^[A-Za-z0-9._-]{0,127}[A-Za-z0-9._*-]$/;
const NAME = /^[\p{L}\p{N}._@-]{1,48}$/u;

/**
 * Parses lines of `ROLE,ROLE TOKEN`; the agent role may name its nodes: `agent:producer-*`. Among the roles may
 * stand `service:billing` and `name:deploy`. Skips blank lines and `#` comments.
 * Problems give line numbers and never quote a token.
 */
export function readTokens(text: string): ReadTokens {
  const problems: string[] = [];
  const tokens: Token[] = [];
  for (const { number, text: line } of listedLines(text)) {
    const [roles = '', token = '', ...rest] = line.split(/\s+/);
    const grant = rest.length > 0 || token === '' ? null : grantOf(roles);
    if (grant === null)
      problems.push(
        `line ${number} is not of the form 'ROLE TOKEN', with one or more of ${ROLES.join(', ')}, and optionally agent:NODE, service:NAME (for an agent) and name:NAME, joined by commas`,
      );
    else if (withoutPin(token).length < TOKEN_CHARACTERS_MIN)
      problems.push(`line ${number} has a token of fewer than ${TOKEN_CHARACTERS_MIN} characters`);
    else tokens.push({ ...grant, digest: digestOf(token) });
  }
  if (tokens.length === 0 && problems.length === 0) problems.push('there is no token in it');
  return problems.length === 0 ? { kind: 'tokens', tokens } : { kind: 'unreadable', problems };
}

/** What the first field of a line grants; null if it is malformed. */
export function grantOf(text: string): Grant | null {
  const roles: Role[] = [];
  const nodes: string[] = [];
  const services: string[] = [];
  let name: string | undefined;
  let isAnyNode = false;
  for (const word of text.split(',')) {
    const [written = '', value, ...rest] = word.split(':');
    const key = written.toLowerCase();
    const role = ROLES.find((one) => one === key);
    if (rest.length > 0) return null;
    if (role !== undefined && value === undefined) roles.push(role);
    else if (value === undefined) return null;
    else if (role === 'agent' && NODE.test(value)) nodes.push(value);
    else if (key === 'service' && serviceSchema.safeParse(value).success) services.push(value);
    else if (key === 'name' && name === undefined && NAME.test(value)) name = value;
    else return null;
    if (role === 'agent' && value !== undefined) roles.push(role);
    if (role === 'agent' && (value === undefined || value === '*')) isAnyNode = true;
  }
  if (roles.length === 0 || (services.length > 0 && !roles.includes('agent'))) return null;
  return {
    roles,
    nodes: isAnyNode || nodes.length === 0 ? null : nodes,
    ...(services.length === 0 ? {} : { services }),
    ...(name === undefined ? {} : { name }),
  };
}

/** What `Authorization: Bearer TOKEN` grants; null for an unknown token. Always compares with all tokens. */
export function grantFor(tokens: readonly Token[], authorization: string): Grant | null {
  const digest = digestOf(/^Bearer (.+)$/i.exec(authorization)?.[1] ?? '');
  let found: Token | null = null;
  for (const token of tokens) if (timingSafeEqual(token.digest, digest)) found = token;
  return found;
}

const INCLUDED_IN: Readonly<Partial<Record<Role, readonly Role[]>>> = {
  viewer: ['operator'],
  writer: ['operator'],
  metrics: ['viewer', 'operator'],
};

export const mayAct = ({ roles }: Grant, role: Role): boolean =>
  roles.some((one) => one === role || INCLUDED_IN[role]?.includes(one));

export const maySpeakFor = ({ nodes }: Grant, nodeId: string): boolean =>
  nodes === null || nodes.some((node) => matches(node, nodeId));

/**
 * Gateways send log records and readers to Muster's own services. A token that is limited to some nodes therefore
 * needs to name such a service, or to match the node by a pattern that begins with the service's name.
 */
export function mayClaim({ nodes, services }: Grant, { nodeId, service }: MemberClaim): boolean {
  if (services !== undefined) return services.includes(service);
  if (nodes === null || !OWN_NAMES.includes(service)) return true;
  return nodes.some((node) => node.startsWith(service) && matches(node, nodeId));
}

const matches = (pattern: string, nodeId: string): boolean =>
  pattern.endsWith('*') ? nodeId.startsWith(pattern.slice(0, -1)) : nodeId === pattern;

/** For logs and for services behind a gateway. A token without a name goes by its highest role. */
export const nameOf = ({ name, roles }: Grant): string =>
  `token:${name ?? (['operator', 'viewer'] as const).find((role) => roles.includes(role)) ?? roles[0]}`;

/** The passes that stand in for a token at the service with this address. */
export const passesOf = (token: Token, url: string): readonly Token[] =>
  (['viewer', 'writer'] as const)
    .filter((role) => mayAct(token, role))
    .map((role) => ({ ...token, roles: [role], digest: digestOf(passOfDigest(token.digest, role, url)) }));

/**
 * The cluster secret grants every role. Coordinators send each other a derived token with fewer roles, which limits the
 * damage if it is intercepted.
 */
export const tokensOfSecret = (secret: string): readonly Token[] => [
  { roles: ROLES, nodes: null, name: 'cluster-secret', digest: digestOf(secret) },
  { roles: ['agent', 'viewer'], nodes: null, digest: digestOf(coordinatorToken(secret)) },
];
export const coordinatorToken = (secret: string): string =>
  createHmac('sha256', secret).update('muster: agent of a coordinator').digest('base64url');

/** A pin is for the client alone, so a token is the same with and without it. */
export const digestOf = (token: string): Buffer => createHash('sha256').update(withoutPin(token)).digest();

/** Names a token to people without revealing it. */
export const idOfToken = (token: string): string => digestOf(token).toString('hex', 0, ID_BYTES);
