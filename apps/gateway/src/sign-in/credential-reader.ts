/** Finds API keys and the session cookie in the headers of a request. Needs no store. */
import type { IncomingHttpHeaders } from 'node:http';
import type { User, UserRole } from '@muster/accounts';
import { isOwnCookie } from '../access/own-cookies.js';
import type { GatewayConfig } from '../config.js';

export interface Person {
  readonly name: string;
  readonly role: UserRole;
}

/** Headers that may carry credentials. */
const PROVING = /^(?:cookie|authorization|x-consul-token)$/i;

export const sessionCookieOf = ({ cluster }: Pick<GatewayConfig, 'cluster'>): string => `${cluster.name}-session`;

export class CredentialReader {
  constructor(
    private readonly cookie: string,
    private readonly ownerOf: (key: string) => User | undefined,
  ) {}

  /** The owner of the request's API key, or null. */
  program({ authorization }: IncomingHttpHeaders): Person | null {
    const key = keyIn(authorization);
    const owner = key === undefined ? undefined : this.ownerOf(key);
    return owner === undefined ? null : { name: owner.name, role: owner.role };
  }

  withoutProof(rawHeaders: readonly string[]): readonly string[] {
    // Few requests have these headers, so avoid the copy.
    if (!rawHeaders.some((name, at) => at % 2 === 0 && PROVING.test(name))) return rawHeaders;
    const { cookie } = this;
    const kept: string[] = [];
    let isChanged = false;
    for (let at = 0; at < rawHeaders.length; at += 2) {
      const [name = '', value = ''] = [rawHeaders[at], rawHeaders[at + 1]];
      const passed = this.passedOn(name.toLowerCase(), value, cookie);
      isChanged ||= passed !== value;
      if (passed !== undefined) kept.push(name, passed);
    }
    return isChanged ? kept : rawHeaders;
  }

  private passedOn(name: string, value: string, cookie: string): string | undefined {
    if (name === 'cookie') {
      const pairs = value.split(';');
      const others = pairs.filter((pair) => !isOwnCookie(pair, cookie));
      return others.length === pairs.length ? value : others.join(';').trim() || undefined;
    }
    if (name === 'x-consul-token')
      return this.program({ authorization: `Bearer ${value}` }) === null ? value : undefined;
    return name === 'authorization' && this.program({ authorization: value }) !== null ? undefined : value;
  }
}

const keyIn = (authorization: string | undefined): string | undefined =>
  /^Bearer (muster_\S+)$/i.exec(authorization ?? '')?.[1];
