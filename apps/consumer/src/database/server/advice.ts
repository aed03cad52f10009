/** Adds advice to the error of a server that refuses the consumer. */
import { reasonOf, sqlState } from '../error-facts.js';
import type { Encryption } from './server-url.js';

/** Whether the server, or a pooler in front of it, requires or rejects TLS. */
export const isAboutEncryption = (error: unknown): boolean =>
  /\b(SSL|TLS)\b|no encryption|EPROTO/i.test(reasonOf(error));

/** SQLSTATE 28000. The rules in `pg_hba.conf` may admit the same user with another encryption, whatever the error says. */
export const isNotAdmitted = (error: unknown): boolean => sqlState(error) === '28000';

/** The error for a server that has refused both encryptions. Either refusal may be the one that names the cause. */
export function bothRefusals(first: unknown, second: unknown, encryption: Encryption): unknown {
  if (!isNotAdmitted(first) || !isNotAdmitted(second) || reasonOf(first) === reasonOf(second)) return advised(second);
  const text = `${reasonOf(first)}; ${encryption === 'off' ? 'without' : 'with'} TLS: ${reasonOf(second)}`;
  return Object.assign(new Error(text, { cause: second }), { code: sqlState(second) });
}

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /ALTNAME_INVALID/,
    'its certificate is for another name: write that name in database.url, or sslmode=verify-ca&uselibpqcompat=true to skip this check',
  ],
  [
    /SELF_SIGNED|UNABLE_TO_VERIFY|UNABLE_TO_GET_ISSUER|self-signed/,
    'no trusted authority signed its certificate: add sslrootcert=FILE with the authority to database.url, or write sslmode=no-verify to skip this check',
  ],
  [/no encryption|SSL (connection )?(is )?required/i, 'it wants TLS: add sslmode=verify-full to database.url'],
  [/does not support SSL/, 'it has no TLS: write sslmode=disable in database.url, or turn TLS on there'],
  [
    /permission denied for (schema|database)|no schema has been selected/,
    'give the user a schema of its own (CREATE SCHEMA muster AUTHORIZATION …) and name it in database.schema',
  ],
];

/** The same error, with what to do about it where that is known. */
export function advised(error: unknown): unknown {
  const reason = reasonOf(error);
  const advice = ADVICE.find(([pattern]) => pattern.test(reason))?.[1];
  if (advice === undefined) return error;
  const code = sqlState(error);
  return Object.assign(new Error(`${reason}: ${advice}`, { cause: error }), code === null ? {} : { code });
}
