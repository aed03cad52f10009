/**
 * Who sends a request to the gateway: the port through which the data path asks. Tokens answer it, and whatever else
 * signs people in.
 */
import type { IncomingMessage } from 'node:http';
import type { Role } from '@muster/observability';
import type { ReadOptions } from '@muster/sessions';

export interface Caller {
  /** For logs, and for the services behind the gateway. */
  readonly name: string;
  readonly roles: readonly Role[];
}

export interface Callers {
  /** Undefined: nobody that is known. A promise where it has to be looked up. */
  caller(request: IncomingMessage, options?: ReadOptions): Caller | undefined | Promise<Caller | undefined>;
  /**
   * Headers, as `[name, value, …]`, without what proves to Muster who the caller is: a service behind the gateway that
   * got it could pass itself off as the caller.
   */
  withoutProof(rawHeaders: readonly string[]): readonly string[];
}

/** Asks several in turn; the first that knows the caller is right. */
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
