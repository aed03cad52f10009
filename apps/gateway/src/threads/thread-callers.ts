/**
 * Identifies callers in a proxy thread. Tokens and API keys are read from their files. Sessions are looked up by the
 * main thread, so that a sign-out counts in all threads at once, also while the store is away.
 */
import { ownerOfKey } from '@muster/accounts';
import type { Logger } from '@muster/contracts';
import { accessOf, isLoopback } from '@muster/service-host';
import { anyOf, type Callers } from '../access/caller.js';
import { TokenCallers } from '../access/token-callers.js';
import type { GatewayConfig } from '../config.js';
import { CredentialReader, sessionCookieOf } from '../sign-in/credential-reader.js';
import { usersFileOf, UsersSource } from '../sign-in/users-source.js';
import type { MainThread } from './protocol.js';

/** The main thread reads the same files, and logs their changes and faults. */
const UNLOGGED: Logger = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

export function threadCallers(config: GatewayConfig, signedIn: MainThread['signedIn']): Callers {
  const tokens = new TokenCallers({ access: accessOf(config, UNLOGGED), isLocal: isLoopback(config.http.host) });
  const users = new UsersSource(usersFileOf(config), UNLOGGED);
  const credentialReader = new CredentialReader(sessionCookieOf(config), (key) => ownerOfKey(users.users, key));
  const people: Callers = {
    caller: ({ headers, socket }, options) => {
      const program = credentialReader.program(headers);
      if (program !== null) return { name: program.name, roles: [program.role] };
      if (headers.cookie === undefined) return undefined;
      // Omit `Authorization`. The main thread may accept a new API key that this thread does not know yet, and would
      // therefore forward to the member.
      const request = {
        headers: { ...headers, authorization: undefined },
        socket: { encrypted: 'encrypted' in socket },
      };
      return signedIn({ request, options });
    },
    withoutProof: (rawHeaders) => credentialReader.withoutProof(rawHeaders),
  };
  return anyOf([tokens, people]);
}
