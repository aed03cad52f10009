/**
 * Connections to members: one pool per incarnation, created on first use and closed when the member is gone.
 *
 * Requests in flight on such a pool run to completion.
 */
import type { MemberStatusView } from '@muster/contracts';
import { Client } from 'undici';
import type { Connector } from '../connector.js';
import { MemberPool } from './member-pool.js';
import { toleratingContinue } from './unrequested-continue.js';

export interface PoolLimits {
  readonly queueTimeoutMs: number;
  readonly headersTimeoutMs: number;
  readonly connectionsPerMember?: number | undefined;
}

/** For servers that announce none, below gunicorn's idle time of 2 s: requests can be lost if the server closes first. Milliseconds. */
const KEEP_ALIVE_MS = 1000;
/** Bytes. */
export const RESPONSE_HEADERS_MAX = 65_536;
/** Caps the keep-alive time that a member announces. Milliseconds. */
const KEEP_ALIVE_MS_MAX = 25_000;

export function createMemberPool(origin: string, limits: PoolLimits, connect: Connector): MemberPool {
  const { queueTimeoutMs, headersTimeoutMs, connectionsPerMember } = limits;
  const mayWait = (beganMs: number): boolean => performance.now() - beganMs < queueTimeoutMs && pool.isBusy(beganMs);
  const options = {
    pipelining: 1,
    maxHeaderSize: RESPONSE_HEADERS_MAX,
    connect: toleratingContinue((to, callback) => connect(to, callback, mayWait)),
    headersTimeout: headersTimeoutMs,
    bodyTimeout: 0,
    keepAliveTimeout: KEEP_ALIVE_MS,
    keepAliveMaxTimeout: KEEP_ALIVE_MS_MAX,
  };
  const pool: MemberPool = new MemberPool(() => new Client(origin, options), connectionsPerMember);
  return pool;
}

interface Pool {
  close(): Promise<void>;
}

interface Kept<P extends Pool> {
  readonly incarnation: number;
  readonly httpUrl: string | null;
  readonly pool: P;
}

export class Pools<P extends Pool> {
  private readonly kept = new Map<string, Kept<P>>();

  constructor(private readonly create: (origin: string) => P) {}

  of(member: MemberStatusView & { readonly httpUrl: string }): P {
    const known = this.kept.get(member.nodeId);
    if (known !== undefined && isSame(known, member)) return known.pool;
    if (known !== undefined) this.letGo(member.nodeId, known);
    const { protocol, host } = new URL(member.httpUrl);
    const pool = this.create(`${protocol}//${host}`);
    this.kept.set(member.nodeId, { incarnation: member.incarnation, httpUrl: member.httpUrl, pool });
    return pool;
  }

  /** Closes the pools of members that are gone, restarted or moved. */
  keepOnly(memberOf: (nodeId: string) => MemberStatusView | null): void {
    for (const [nodeId, kept] of this.kept) if (!isSame(kept, memberOf(nodeId))) this.letGo(nodeId, kept);
  }

  async close(): Promise<void> {
    const pools = [...this.kept.values()].map(({ pool }) => pool);
    this.kept.clear();
    await Promise.allSettled(pools.map((pool) => pool.close()));
  }

  private letGo(nodeId: string, { pool }: Kept<P>): void {
    this.kept.delete(nodeId);
    pool.close().catch(() => undefined);
  }
}

const isSame = ({ incarnation, httpUrl }: Kept<Pool>, member: MemberStatusView | null): boolean =>
  incarnation === member?.incarnation && httpUrl === member.httpUrl;
