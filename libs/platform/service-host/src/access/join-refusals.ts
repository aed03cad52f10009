/**
 * Counts the attempts to join that this process refuses. Its heartbeats carry the counts to the leader, which makes a
 * problem of them. There is one streak for each reason, so a flood takes no memory.
 */
import type { IncomingMessage } from 'node:http';
import { pathOf, unmappedIp } from '@muster/base';
import {
  type JoinRefusal,
  LANE_PATH,
  TURNED_AWAY_ADDRESSES_MAX,
  TURNED_AWAY_GAP_MS,
  type TurnedAway,
} from '@muster/contracts';

export interface RefusedJoin {
  /** The code of the error that the sender got. */
  readonly code: string;
  readonly hasToken: boolean;
  readonly address: string | undefined;
}

interface Streak {
  readonly firstMs: number;
  readonly lastMs: number;
  readonly count: number;
  readonly addresses: readonly string[];
}

/** Other codes refuse nobody for good, as while a server starts, or have a problem of their own, as limits do. */
const REASONS: Readonly<Record<string, JoinRefusal>> = {
  UNAUTHENTICATED: 'unknown-token',
  FORBIDDEN: 'not-permitted',
  LOCAL_ONLY: 'local-only',
  FOREIGN_PAGE: 'host-name',
  CERTIFICATE_REQUIRED: 'no-certificate',
  HTTPS_NEEDED: 'plain-http',
  LANE_PROTOCOL: 'protocol',
};

/** Only an agent asks for a direct lane. A scanner that reads the same path sends no such header. */
export const asksForLane = ({ url = '/', headers }: IncomingMessage): boolean =>
  headers.upgrade?.toLowerCase().startsWith('muster') === true && pathOf(url) === LANE_PATH;

export class JoinRefusals {
  private readonly streaks = new Map<JoinRefusal, Streak>();

  constructor(private readonly nowMs: () => number = () => performance.now()) {}

  note({ code, hasToken, address }: RefusedJoin): void {
    const reason = code === 'UNAUTHENTICATED' && !hasToken ? 'no-token' : REASONS[code];
    if (reason === undefined) return;
    const lastMs = this.nowMs();
    this.expire(lastMs);
    const { firstMs = lastMs, count = 0, addresses = [] } = this.streaks.get(reason) ?? {};
    const ip = unmappedIp(address);
    const latest = ip === undefined ? addresses : [...addresses.filter((other) => other !== ip), ip];
    this.streaks.set(reason, {
      firstMs,
      lastMs,
      count: count + 1,
      addresses: latest.slice(-TURNED_AWAY_ADDRESSES_MAX),
    });
  }

  noteRequest(code: string, { headers, socket }: IncomingMessage): void {
    this.note({ code, hasToken: Boolean(headers.authorization), address: socket.remoteAddress });
  }

  reports(): TurnedAway[] {
    const nowMs = this.nowMs();
    this.expire(nowMs);
    return Array.from(this.streaks, ([reason, { firstMs, lastMs, count, addresses }]) => ({
      reason,
      streak: count,
      streakMs: Math.round(nowMs - firstMs),
      lastMs: Math.round(nowMs - lastMs),
      addresses: addresses.toSorted(),
    }));
  }

  private expire(nowMs: number): void {
    for (const [reason, { lastMs }] of this.streaks)
      if (nowMs - lastMs >= TURNED_AWAY_GAP_MS) this.streaks.delete(reason);
  }
}
