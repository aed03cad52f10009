/**
 * A signed proof that a session existed recently, kept in the cookie beside its id. It counts only during a store
 * outage, so that a gateway that never saw the session can identify its user.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { type Data, isMap, type SessionRecord } from './core/record.js';
import type { ProofKey } from './proof-keys.js';

export type Proven = Omit<SessionRecord, 'data'>;

export function proofOf(
  id: string,
  { user, claims, startedUnixMs, endsUnixMs }: Proven,
  by: ProofKey,
  untilUnixMs: number,
): string {
  const body = [user, claims, startedUnixMs, endsUnixMs, Math.min(endsUnixMs, untilUnixMs)];
  const payload = Buffer.from(JSON.stringify(body)).toString('base64url');
  return `${payload}.${by.id}.${signature(id, payload, by)}`;
}

/** The proven session; null if the proof is expired, forged or for another id. */
export function proven(
  id: string,
  proof: string,
  keyWithId: (id: string) => ProofKey | undefined,
  nowUnixMs: number,
): Proven | null {
  const [payload = '', keyId = '', given = '', ...rest] = proof.split('.');
  const key = keyWithId(keyId);
  if (key === undefined || rest.length > 0 || !isSame(given, signature(id, payload, key))) return null;
  const body = JSON.parse(Buffer.from(payload, 'base64url').toString()) as unknown;
  if (!Array.isArray(body)) return null;
  const [user, claims, startedUnixMs, endsUnixMs, untilUnixMs] = body as readonly unknown[];
  if (typeof user !== 'string' || !isMap(claims) || typeof startedUnixMs !== 'number') return null;
  if (typeof endsUnixMs !== 'number' || typeof untilUnixMs !== 'number' || untilUnixMs <= nowUnixMs) return null;
  return { user, claims: claims as Data, startedUnixMs, endsUnixMs };
}

const signature = (id: string, payload: string, key: ProofKey): string =>
  createHmac('sha256', key.secret).update(`${id}.${payload}.${key.id}`).digest('base64url');

function isSame(one: string, other: string): boolean {
  const [a, b] = [Buffer.from(one), Buffer.from(other)];
  return a.length === b.length && timingSafeEqual(a, b);
}
