/** Where `muster server` keeps the tokens that it makes: in the folder `tokens` of its data. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** A server always has one token for each of these, in a file of that name. */
export const SERVER_ROLES = ['agent', 'viewer', 'metrics', 'operator'] as const;
export type ServerRole = (typeof SERVER_ROLES)[number];

export const tokenFileOf = (home: string, name: ServerRole | 'roles' | 'password'): string =>
  join(home, 'tokens', name);

export const hasTokens = (home: string): boolean => existsSync(tokenFileOf(home, 'roles'));
