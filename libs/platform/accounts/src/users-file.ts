/**
 * The users file: one line per user, with role, name and hash. Pure.
 *
 *     operator ada $argon2id$v=19$…
 *     viewer grafana sha256:…
 *
 * A name with a digest of SHA-256 is a program with an API key: those are drawn at random, so guessing needs no slowing
 * down. Comments and blank lines stay where they are when a line is changed.
 */

const USER_ROLES = ['viewer', 'operator'] as const;
/** `viewer` reads what is not open to all; `operator` performs operator actions, too. */
export type UserRole = (typeof USER_ROLES)[number];

export interface User {
  readonly name: string;
  readonly role: UserRole;
  /** A hash of the password by Argon2id, or `sha256:` and the digest of an API key in hexadecimal. */
  readonly proof: string;
}

export type ReadUsers =
  | { readonly kind: 'users'; readonly users: readonly User[] }
  | { readonly kind: 'unreadable'; readonly problems: readonly string[] };

const NAME_CHARACTERS_MAX = 64;
const NAME = /^[\p{L}\p{N}][\p{L}\p{N}\p{M}._@+-]*$/u;
const PROOF =
  /^(\$argon2id\$v=19\$m=\d{1,6},t=\d{1,2},p=\d{1,2}\$[A-Za-z0-9+/]{11,86}\$[A-Za-z0-9+/]{20,86}|sha256:[0-9a-f]{64})$/;
const HEAD = '# Users of Muster. Written by `muster user`; gateways reload it within a second.';

export const isApiKeyUser = ({ proof }: User): boolean => proof.startsWith('sha256:');

/** The canonical name, or null if invalid. Phones capitalise the first letter, and ü has two Unicode forms. */
export function userName(text: string): string | null {
  const name = text.trim().normalize('NFC').toLowerCase().normalize('NFC');
  return name.length <= NAME_CHARACTERS_MAX && NAME.test(name) ? name : null;
}

/** Problems give line numbers, and never quote the hash field. */
export function readUsers(text: string): ReadUsers {
  const users: User[] = [];
  const problems: string[] = [];
  for (const [at, line] of linesOf(text).entries()) {
    if (isRemark(line)) continue;
    const user = userIn(line);
    if (user === null)
      problems.push(`line ${at + 1} is not of the form 'ROLE NAME HASH': \`muster user add\` writes them`);
    else if (users.some(({ name }) => name === user.name)) problems.push(`line ${at + 1} names ${user.name} again`);
    else users.push(user);
  }
  return problems.length === 0 ? { kind: 'users', users } : { kind: 'unreadable', problems };
}

/** Returns the text with the user's line replaced or appended. */
export function withUser(text: string, user: User): string {
  const line = `${user.role} ${user.name} ${user.proof}`;
  const lines = text.trim() === '' ? [HEAD] : linesOf(text.trimEnd());
  const at = lines.findIndex((one) => !isRemark(one) && userIn(one)?.name === user.name);
  return `${(at === -1 ? [...lines, line] : lines.with(at, line)).join('\n')}\n`;
}

export function withoutUser(text: string, name: string): string {
  return linesOf(text)
    .filter((line) => isRemark(line) || userIn(line)?.name !== name)
    .join('\n');
}

function userIn(line: string): User | null {
  const [roleText = '', nameText = '', proof = '', ...rest] = line.trim().split(/\s+/);
  const role = USER_ROLES.find((one) => one === roleText.toLowerCase());
  const name = userName(nameText);
  return role === undefined || name === null || !PROOF.test(proof) || rest.length > 0 ? null : { name, role, proof };
}

const linesOf = (text: string): string[] => text.split(/\r\n|\r|\n/);
const isRemark = (line: string): boolean => line.trim() === '' || line.trimStart().startsWith('#');
