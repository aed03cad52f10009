/**
 * Protects join requests against replay: each is signed over a short-lived, single-use nonce of the leader. A replayed
 * request could otherwise remove a member of that name while it is down.
 *
 * Anybody may ask for a nonce, so issued ones are not stored; each carries its expiry and an HMAC. Used ones are stored
 * until they expire, and using one requires the cluster secret.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

export type Redemption = 'accepted' | 'unknown' | 'expired' | 'used' | 'exhausted';

/** Lifetime of a nonce. Short, because a joining node uses it at once. */
export const JOIN_NONCE_MS = 10_000;
/** Limit of stored nonces. Further requests are refused until some have expired. */
export const JOIN_NONCES_USED_MAX = 1000;

export class JoinNonces {
  readonly counts = { joinNoncesIssued: 0, joinNoncesUsed: 0, joinNoncesRefused: 0 };
  /** Expiry times by nonce, in order of use. */
  private readonly used = new Map<string, number>();

  /** `key` is private to this process, so nonces of other processes are rejected. */
  constructor(private readonly key: Uint8Array = randomBytes(32)) {}

  /** `salt`: 32 hexadecimal digits, never reused. */
  issue(nowMs: number, salt = randomBytes(16).toString('hex')): string {
    this.counts.joinNoncesIssued += 1;
    const text = `${salt}-${Math.ceil(nowMs + JOIN_NONCE_MS).toString(36)}`;
    return `${text}-${this.sealOf(text)}`;
  }

  /** Call only for correctly signed requests, because it takes memory. */
  redeem(nonce: string, nowMs: number): Redemption {
    const redemption = this.use(nonce, nowMs);
    if (redemption === 'accepted') this.counts.joinNoncesUsed += 1;
    else this.counts.joinNoncesRefused += 1;
    return redemption;
  }

  private use(nonce: string, nowMs: number): Redemption {
    const untilMs = this.expiryOf(nonce);
    if (untilMs === null) return 'unknown';
    if (nowMs > untilMs) return 'expired';
    if (this.used.has(nonce)) return 'used';
    for (const [known, endMs] of this.used) if (nowMs > endMs) this.used.delete(known);
    if (this.used.size >= JOIN_NONCES_USED_MAX) return 'exhausted';
    this.used.set(nonce, untilMs);
    return 'accepted';
  }

  /** Null if this process did not issue the nonce. */
  private expiryOf(nonce: string): number | null {
    const [, text = '', untilMs = '', seal = ''] = /^([0-9a-f]{32}-([0-9a-z]{1,11}))-([0-9a-f]{64})$/.exec(nonce) ?? [];
    const [given, expected] = [Buffer.from(seal), Buffer.from(this.sealOf(text))];
    return given.byteLength === expected.byteLength && timingSafeEqual(given, expected)
      ? Number.parseInt(untilMs, 36)
      : null;
  }

  private sealOf(text: string): string {
    return createHmac('sha256', this.key).update(text).digest('hex');
  }
}

/** The message for the sender of a rejected request. */
export function nonceRefusal(redemption: Exclude<Redemption, 'accepted'>): string {
  switch (redemption) {
    case 'unknown':
      return 'its nonce was not given by this leader: ask for one (GET /raft/join-nonce) and sign with that';
    case 'expired':
      return `its nonce was given more than ${JOIN_NONCE_MS / 1000} s ago: ask for another one (GET /raft/join-nonce)`;
    case 'used':
      return 'its nonce was used before: each request needs a new nonce (GET /raft/join-nonce)';
    case 'exhausted':
      return `${JOIN_NONCES_USED_MAX} coordinators have asked to join within ${JOIN_NONCE_MS / 1000} s: ask again later`;
  }
}
