/** Which role each route of a coordinator takes. What is not named here and changes something is for operators. */
import type { IncomingHttpHeaders } from 'node:http';
import { SPEAKS_FOR_HEADER } from '@muster/contracts';
import type { Role } from '@muster/observability';

const READING = new Set(['GET', 'HEAD', 'OPTIONS']);
/** Signed with the secret of the cluster, or asked for before that can be done. */
const SIGNED = new Set(['/raft/join', '/raft/join-nonce', '/raft/introduction']);
/** What an agent asks outside its lanes. */
const OF_AGENTS = new Set(['/cluster/beats', '/cluster/incarnations/:nodeId', '/cluster/groups/remedy']);

/** Orders that a gateway may give for somebody else. */
const ABOUT_MEMBERS = /^\/cluster\/members\/:nodeId\/[a-z]+$/;

/** For whom a gateway speaks; undefined for who speaks for himself. */
export function speaksFor(headers: IncomingHttpHeaders): string | undefined {
  const name = headers[SPEAKS_FOR_HEADER];
  if (typeof name !== 'string') return undefined;
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

/** Null: anybody. */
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
