/**
 * The text of a setting that is a URL. It handles what every parser gets wrong in its own way: a password that was pasted
 * in without percent-encoding. Each setting then adds a check by the parser that will use it.
 */
import { z } from 'zod';

/** As in the URL standard, the authority ends at the first `/`, `?` or `#`, and the log-in at its last `@`. */
const PARTS = /^([a-z][\w+.-]*:\/\/)(?:([^/?#]*)@)?([^/?#]*)([^?#]*)(\?[^#]*)?(#.*)?$/is;
/** One host or several, each with a port or without a colon. */
const HOSTS = /^(?:(?:\[[^\]]*\]|[^:,[\]]*)(?::\d{1,5})?(?:,|$))*$/;
const UNENCODED = 'has a /, ? or # in its user name or password: write them as %2F, %3F and %23';

export const urlText = (): z.ZodString =>
  z
    .string()
    .trim()
    .overwrite(withDecodableLogin)
    .refine((text) => !isLoginCutOff(text), { error: UNENCODED, abort: true });

/** A user name or password that cannot be decoded was never encoded, so its `%` stand for themselves. */
function withDecodableLogin(text: string): string {
  const [, scheme = '', login] = PARTS.exec(text) ?? [];
  if (login === undefined || !text.isWellFormed()) return text;
  const parts = login.split(/:(.*)/s, 2).map((part) => {
    if (!isDecodable(part)) return encodeURIComponent(part);
    return part.replaceAll(/[\s\\]/g, (character) => encodeURIComponent(character));
  });
  return scheme + parts.join(':') + text.slice(scheme.length + login.length);
}

function isDecodable(text: string): boolean {
  try {
    decodeURIComponent(text);
    return true;
  } catch {
    return false;
  }
}

/** Whether an `@` behind the authority ends a log-in. A parser would take a part of that log-in for the host. */
function isLoginCutOff(text: string): boolean {
  const [, scheme = '', login, hosts = '', path = '', query = '', fragment = ''] = PARTS.exec(text) ?? [];
  if (!`${path}${query}${fragment}`.includes('@') || /^(pglite|sqlite|embedded):/.test(scheme)) return false;
  if (!HOSTS.test(hosts)) return true;
  if (login === undefined && !hosts.includes(':')) return false;
  if (fragment.includes('@') || /^\?[^=]*@/.test(query)) return true;
  // The paths of webhooks have an `@` at times, as those of Teams do. The name of a database may have one too.
  if (/^https?:/i.test(scheme)) return false;
  return scheme.startsWith('postgres') && login !== undefined ? /@.*[/:]/.test(path) : path.includes('@');
}
