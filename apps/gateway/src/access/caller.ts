/** The port through which the proxy identifies the sender of a request. Tokens and sign-in implement it. */
import type { IncomingMessage } from 'node:http';
import type { Role } from '@muster/observability';
import type { ReadOptions } from '@muster/sessions';

export interface Caller {
  /** For logs, and for the services behind the gateway. */
  readonly name: string;
  readonly roles: readonly Role[];
}

export interface Callers {
  /** Undefined for an unknown caller. Returns a promise if a lookup is needed. */
  caller(request: IncomingMessage, options?: ReadOptions): Caller | undefined | Promise<Caller | undefined>;
  /**
   * Removes Muster's credentials from headers (`[name, value, …]`). A service behind the gateway could use them to
   * impersonate the caller.
   */
  withoutProof(rawHeaders: readonly string[]): readonly string[];
}

/** Tries the sources in order and returns the first caller found. */
export function anyOf(all: readonly Callers[]): Callers {
  return {
    caller: async (request, options) => {
      for (const one of all) {
        const caller = await one.caller(request, options);
        if (caller !== undefined) return caller;
      }
      return undefined;
    },
    withoutProof: (rawHeaders) => all.reduce((headers, one) => one.withoutProof(headers), rawHeaders),
  };
}
