/** The role that each route requires. Writing routes not listed here require an operator. */
import type { IncomingHttpHeaders } from 'node:http';
import { SPEAKS_FOR_HEADER } from '@muster/contracts';
import type { Role } from '@muster/observability';

const READING = new Set(['GET', 'HEAD', 'OPTIONS']);
/** Routes that are signed with the cluster secret, or needed in order to sign. */
const SIGNED = new Set(['/raft/join', '/raft/join-nonce', '/raft/introduction']);
/** Routes that agents call outside their lanes. */
const OF_AGENTS = new Set(['/cluster/beats', '/cluster/incarnations/:nodeId', '/cluster/groups/remedy']);

/** Orders that a gateway may give for somebody else. */
const ABOUT_MEMBERS = /^\/cluster\/members\/:nodeId\/[a-z]+$/;

/** The user on whose behalf a gateway calls; undefined for a direct caller. */
export function speaksFor(headers: IncomingHttpHeaders): string | undefined {
  const name = headers[SPEAKS_FOR_HEADER];
  if (typeof name !== 'string') return undefined;
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

/** Returns null if the route requires no role. */
export function roleFor(
  method: string,
  route: string,
  areReadsOpen: boolean,
  headers: IncomingHttpHeaders = {},
): Role | null {
  if (SIGNED.has(route)) return null;
  if (method === 'POST' && ABOUT_MEMBERS.test(route) && headers[SPEAKS_FOR_HEADER] !== undefined) return 'gateway';
  if (!READING.has(method)) return OF_AGENTS.has(route) ? 'agent' : 'operator';
  if (areReadsOpen || !/^\/(cluster|raft)\//.test(route)) return null;
  return OF_AGENTS.has(route) ? 'agent' : 'viewer';
}
