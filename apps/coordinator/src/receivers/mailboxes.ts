/**
 * Reads e-mail addresses as people type them, or copy them from a mail program. Unlike nodemailer's parser, it refuses
 * what it does not understand: that one takes the second of two addresses without a comma for a name.
 */

export interface Mailbox {
  /** Empty without one. */
  readonly name: string;
  readonly address: string;
  /** Its part of the text. */
  readonly written: string;
}

const TEXT_LENGTH_MAX = 16_384;
const ADDRESS = /(?:mailto:)?([\w.!#$%&'*+/=?^`{|}~-]+@[\p{L}\d.-]+)/u.source;
const QUOTED = /"((?:[^\p{Cc}"\\]|\\[^\p{Cc}])*)" */u.source;
const UNQUOTED = /([^\p{Cc}<>;@]*)/u.source;
const NAMED = `(?:${QUOTED}|${UNQUOTED})< *${ADDRESS} *>`;
const COMMENT = /(?: *\([^\p{Cc}()@]*\))?/u.source;
/** A bare address is tried last, because a quoted name may be an address too. */
const ENTRY = new RegExp(`[\\s,;]*((?:${NAMED}|${ADDRESS})${COMMENT})(?:[\\s,;]+|$)`, 'guy');

/** Null if any part of the text is no address. */
export function mailboxesIn(text: string): Mailbox[] | null {
  if (text.length > TEXT_LENGTH_MAX) return null;
  // Docker's `--env-file` keeps the quotes around a value.
  const list = text.trim().replace(/^"([^"]*)"$|^'([^']*)'$/, '$1$2');
  const entries = [...list.matchAll(ENTRY)];
  if (entries.reduce((length, [whole]) => length + whole.length, 0) !== list.length) return null;
  return entries.map(([, written = '', quoted, unquoted = '', named, bare = '']) => ({
    name: quoted?.replace(/\\(.)/g, '$1') ?? unquoted.trim(),
    address: named ?? bare,
    written,
  }));
}
