/**
 * Maps credentials to roles. Pure except for hashing.
 *
 * Tokens are kept as digests, so that none can get into a log or an error.
 */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { listedLines } from '@muster/config';

/**
 * `agent`: beats and direct lanes. `viewer`: protected reads. `operator`: orders and reads. `gateway`: orders about
 * members on behalf of a named, signed-in user.
 */
export const ROLES = ['agent', 'viewer', 'operator', 'gateway'] as const;
export type Role = (typeof ROLES)[number];

export interface Grant {
  readonly roles: readonly Role[];
  /** Node ids that an agent may use: exact, or prefixes ending in `*`. Null: any. */
  readonly nodes: readonly string[] | null;
}
export interface Token extends Grant {
  readonly digest: Buffer;
}
export type ReadTokens =
  | { readonly kind: 'tokens'; readonly tokens: readonly Token[] }
  | { readonly kind: 'unreadable'; readonly problems: readonly string[] };

export const TOKEN_CHARACTERS_MIN = 16;
const NODE = /^[A-Za-z0-9._-]{0,127}[A-Za-z0-9._*-]$/;

/**
 * Parses lines of `ROLE,ROLE TOKEN`; the agent role may name its nodes: `agent:producer-*`. Skips blank lines and `#`
 * comments. Problems give line numbers and never quote a token.
 */
export function readTokens(text: string): ReadTokens {
  const problems: string[] = [];
  const tokens: Token[] = [];
  for (const { number, text: line } of listedLines(text)) {
    const [roles = '', token = '', ...rest] = line.split(/\s+/);
    const grant = rest.length > 0 || token === '' ? null : grantOf(roles);
    if (grant === null)
      problems.push(`line ${number} is not of the form 'ROLE TOKEN', with one or more of ${ROLES.join(', ')}`);
    else if (token.length < TOKEN_CHARACTERS_MIN)
      problems.push(`line ${number} has a token of fewer than ${TOKEN_CHARACTERS_MIN} characters`);
    else tokens.push({ ...grant, digest: digestOf(token) });
  }
  if (tokens.length === 0 && problems.length === 0) problems.push('there is no token in it');
  return problems.length === 0 ? { kind: 'tokens', tokens } : { kind: 'unreadable', problems };
}

function grantOf(words: string): Grant | null {
  const roles: Role[] = [];
  const nodes: string[] = [];
  let isAnyNode = false;
  for (const word of words.split(',')) {
    const [name = '', node, ...rest] = word.split(':');
    const role = ROLES.find((one) => one === name.toLowerCase());
    if (role === undefined || rest.length > 0 || (node !== undefined && (role !== 'agent' || !NODE.test(node))))
      return null;
    roles.push(role);
    if (role === 'agent' && node === undefined) isAnyNode = true;
    if (node !== undefined) nodes.push(node);
  }
  return { roles, nodes: isAnyNode || nodes.length === 0 ? null : nodes };
}

/** What `Authorization: Bearer TOKEN` grants; null for an unknown token. Always compares with all tokens. */
export function grantFor(tokens: readonly Token[], authorization: string): Grant | null {
  const digest = digestOf(/^Bearer (.+)$/i.exec(authorization)?.[1] ?? '');
  let found: Token | null = null;
  for (const token of tokens) if (timingSafeEqual(token.digest, digest)) found = token;
  return found;
}

export function mayAct({ roles }: Grant, role: Role): boolean {
  return roles.includes(role) || (role === 'viewer' && roles.includes('operator'));
}

export const maySpeakFor = ({ nodes }: Grant, nodeId: string): boolean =>
  nodes === null || nodes.some((node) => (node.endsWith('*') ? nodeId.startsWith(node.slice(0, -1)) : nodeId === node));

/**
 * The cluster secret grants every role. Coordinators send each other a derived token with fewer roles, which limits the
 * damage if it is intercepted.
 */
export const tokensOfSecret = (secret: string): readonly Token[] => [
  { roles: ROLES, nodes: null, digest: digestOf(secret) },
  { roles: ['agent', 'viewer'], nodes: null, digest: digestOf(coordinatorToken(secret)) },
];
export const coordinatorToken = (secret: string): string =>
  createHmac('sha256', secret).update('muster: agent of a coordinator').digest('base64url');

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest();
