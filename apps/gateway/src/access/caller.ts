/** The port through which the proxy identifies the sender of a request. Tokens and sign-in implement it. */
import type { IncomingMessage } from 'node:http';
import type { Role } from '@muster/service-host';
import type { ReadOptions } from '@muster/sessions';

export interface Caller {
  /** For logs, and for the services behind the gateway. */
  readonly name: string;
  readonly roles: readonly Role[];
  /** Set if the caller brought a token. */
  readonly token?: { readonly name: string | undefined };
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

/** Tries the sources in order and returns the first caller found, without a promise if none needed a lookup. */
export function anyOf(all: readonly Callers[]): Callers {
  const from = (index: number, request: IncomingMessage, options?: ReadOptions): ReturnType<Callers['caller']> => {
    if (index === all.length) return undefined;
    const found = all[index]?.caller(request, options);
    if (found instanceof Promise) return found.then((caller) => caller ?? from(index + 1, request, options));
    return found ?? from(index + 1, request, options);
  };
  return {
    caller: (request, options) => from(0, request, options),
    withoutProof: (rawHeaders) => all.reduce((headers, one) => one.withoutProof(headers), rawHeaders),
  };
}

/** Nest token of the `Callers` that know tokens, API keys and sessions. */
export const CALLERS = Symbol('CALLERS');
