/**
 * Names of sessions. An id is drawn at random and known to its browser alone; the store holds its digest, so whoever reads
 * the store cannot take over a session.
 *
 * Both begin with a digest of the user, so all sessions of a user are listed by one prefix, without an index that could
 * disagree.
 */
import { createHash, randomBytes } from 'node:crypto';

const ID = /^[A-Za-z0-9_-]{16}[A-Za-z0-9_-]{32}$/;
const USER_CHARACTERS = 16;

/** What the keys of all sessions begin with. */
export const ALL = 'of/';

export const newId = (user: string): string => userPart(user) + randomBytes(24).toString('base64url');
export const isId = (text: string): boolean => ID.test(text);
export const keyOf = (id: string): string =>
  `${ALL}${id.slice(0, USER_CHARACTERS)}/${digest(id).toString('base64url').slice(0, 32)}`;
export const prefixOf = (user: string): string => `${ALL}${userPart(user)}/`;

const userPart = (user: string): string => digest(`user ${user}`).toString('base64url').slice(0, USER_CHARACTERS);
const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
