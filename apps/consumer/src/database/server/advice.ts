/** Adds advice to the error of a server that refuses the consumer. */
import { reasonOf, sqlState } from '../error-facts.js';

/** Whether the server, or a pooler in front of it, requires or rejects TLS. */
export const isAboutEncryption = (error: unknown): boolean =>
  /\b(SSL|TLS)\b|no encryption|EPROTO/i.test(reasonOf(error));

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
