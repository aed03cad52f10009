/**
 * The credentials that the gateway sends to coordinators: the caller's token, or the gateway's own for a user who
 * signed in here and is unknown to them.
 */
import type { IncomingMessage } from 'node:http';
import { SPEAKS_FOR_HEADER } from '@muster/contracts';
import { type Access, admitsAsAgent } from '@muster/service-host';
import type { People } from './people.js';

export class Credentials {
  constructor(
    private readonly people: People,
    private readonly access: Access,
    private readonly own: () => string | undefined,
  ) {}

  /** The `Authorization` header for a read. */
  async toRead(request: IncomingMessage): Promise<string | undefined> {
    const { authorization } = request.headers;
    if (authorization !== undefined && this.people.program(request.headers) === null) return authorization;
    return (await this.people.caller(request)) === undefined ? undefined : this.bearer();
  }

  /** The gateway's own, if the caller is an agent: its token may list the coordinators, but not read their Raft status. */
  toListForAgent({ headers }: IncomingMessage): string | undefined {
    return admitsAsAgent('reader-or-agent', this.access, headers.authorization) ? this.bearer() : undefined;
  }

  /** The headers for an action on behalf of a user. */
  toSpeakFor(name: string): Record<string, string> {
    const authorization = this.bearer();
    return {
      [SPEAKS_FOR_HEADER]: encodeURIComponent(name),
      ...(authorization === undefined ? {} : { authorization }),
    };
  }

  private bearer(): string | undefined {
    const token = this.own();
    return token === undefined ? undefined : `Bearer ${token}`;
  }
}
