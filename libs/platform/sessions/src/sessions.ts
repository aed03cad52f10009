/**
 * Sessions of signed-in users, shared by all processes on one store.
 *
 * During a store outage, recently seen sessions continue read-only, nobody can sign in, and sign-outs are delivered
 * later. Reading a session that cannot be verified rejects with a `StoreError`; it is never treated as absent.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { PAGE_ENTRIES_MAX, type SharedStore, StoreError, type StoredValue } from '@muster/shared-store';
import { isTouchDue, type Lifetimes, ttlOf } from './core/lifetime.js';
import { Recent } from './core/recent.js';
import { type Change, type Data, decoded, encoded, type SessionRecord } from './core/record.js';
import { Ends } from './ends.js';
import { ALL, isId, keyOf, newId, prefixOf } from './ids.js';
import { proofOf, proven } from './proof.js';
import { ProofKeys } from './proof-keys.js';
import { ended } from './session-error.js';
import { checkSize, Writes } from './writes.js';

export interface SessionsOptions {
  readonly store: SharedStore;
  /** A session that nobody uses ends after this time. Milliseconds, > 0. Default one hour. */
  readonly idleMs?: number;
  /** Every session ends after this time. Milliseconds, >= `idleMs`. Default twelve hours. */
  readonly absoluteMs?: number;
  /** How long a session survives an outage, from its last confirmation. Milliseconds, >= 0. Default 15 minutes. */
  readonly outageMs?: number;
  /** Sessions per user. A further one ends the least recently used. Count, > 0. Default 50. */
  readonly perUserMax?: number;
  /** Size limit of one session as JSON. Bytes. Default 64 KiB. */
  readonly bytesMax?: number;
  /** A local store that keeps undelivered sign-outs across restarts. */
  readonly journal?: SharedStore;
  readonly nowUnixMs?: () => number;
}

export interface Session extends SessionRecord {
  /** When it ends unless it is used. Milliseconds since 1970. */
  readonly expiresUnixMs: number;
  /** False during a store outage: the session existed recently, and `data` may be stale or empty. */
  readonly isConfirmed: boolean;
}

export interface Found {
  readonly session: Session;
  /** The new cookie value; undefined if it is unchanged. */
  readonly token?: string;
}

export interface SignIn {
  readonly user: string;
  /** Data that every request needs, even during a store outage. Up to 1 KiB of JSON. */
  readonly claims?: Data;
  readonly data?: Data;
}

export interface ReadOptions {
  /** False for a check that the user did not cause: the idle time is not renewed. Default true. */
  readonly isUse?: boolean;
}

/** One session in the list of a user. */
export interface ListedSession {
  /** Identifies the session to `endOne`. Not valid as a cookie. */
  readonly handle: string;
  readonly claims: Data;
  readonly startedUnixMs: number;
  /** Accurate to a tenth of the idle time. Milliseconds. */
  readonly unusedMs: number;
}

const TOKEN_CHARACTERS_MAX = 4096;
const CLAIM_BYTES_MAX = 1024;
const REMEMBERED_MAX = 10_000;

export class Sessions {
  private readonly store: SharedStore;
  private readonly lifetimes: Lifetimes;
  private readonly outageMs: number;
  private readonly perUserMax: number;
  private readonly bytesMax: number;
  private readonly nowUnixMs: () => number;
  private readonly writes: Writes;
  private readonly keys: ProofKeys;
  private readonly ends: Ends;
  private readonly recent: Recent<SessionRecord>;

  constructor(options: SessionsOptions) {
    const { store, idleMs = 3_600_000, absoluteMs = 12 * 3_600_000, outageMs = 900_000 } = options;
    const { perUserMax = 50, bytesMax = 64 * 1024, journal = null, nowUnixMs = Date.now } = options;
    this.store = store;
    this.lifetimes = { idleMs, absoluteMs: Math.max(idleMs, absoluteMs) };
    this.outageMs = outageMs;
    this.perUserMax = perUserMax;
    this.bytesMax = bytesMax;
    this.nowUnixMs = nowUnixMs;
    this.writes = new Writes({ store, lifetimes: this.lifetimes, bytesMax, nowUnixMs });
    this.keys = new ProofKeys(store, nowUnixMs);
    this.ends = new Ends(store, journal, this.lifetimes.absoluteMs);
    this.recent = new Recent({ ageMsMax: outageMs, entriesMax: REMEMBERED_MAX });
  }

  /** Loads proof keys and pending sign-outs. They are needed only to survive store outages. */
  async start(): Promise<void> {
    await Promise.all([this.ends.start(), this.outageMs > 0 ? this.keys.start() : null]);
  }

  /** The store and the journal stay open, because the caller owns them. */
  async close(): Promise<void> {
    this.keys.close();
    await this.ends.close();
  }

  /** Creates a session with a new id, and ends the one whose token is `previous`. */
  async signIn({ user, claims = {}, data = {} }: SignIn, previous?: string): Promise<Required<Found>> {
    if (Buffer.byteLength(JSON.stringify([user, claims])) > CLAIM_BYTES_MAX)
      throw new RangeError(`user and claims have more than ${CLAIM_BYTES_MAX} bytes: put them into data`);
    const nowUnixMs = this.nowUnixMs();
    const { idleMs, absoluteMs } = this.lifetimes;
    const record = { user, claims, data, startedUnixMs: nowUnixMs, endsUnixMs: nowUnixMs + absoluteMs };
    checkSize(record, this.bytesMax);
    const id = newId(user);
    if ((await this.store.put(keyOf(id), encoded(record), { expected: null, ttlMs: idleMs })) === undefined)
      throw new Error('a new session id was taken already');
    if (this.outageMs > 0) await this.keys.learn();
    const old = idOf(previous);
    if (old !== null) await this.ends.end(keyOf(old));
    await this.endSurplus(user);
    this.recent.note(keyOf(id), record, performance.now());
    return { session: this.seen(record, idleMs), token: this.tokenOf(id, record) };
  }

  /** Null if there is no session. Rejects with a `StoreError` if that cannot be determined. */
  async read(token: string | undefined, { isUse = true }: ReadOptions = {}): Promise<Found | null> {
    const id = idOf(token);
    if (id === null || token === undefined) return null;
    const key = keyOf(id);
    if (this.ends.has(key)) return null;
    try {
      const held = await this.store.get(key);
      // A sign-out may have come meanwhile.
      if (held !== undefined && !this.ends.has(key)) return await this.confirmed(id, held, isUse);
      this.recent.forget(key);
      return null;
    } catch (error) {
      const record = isAway(error) && !this.ends.has(key) ? this.remembered(id, token) : null;
      if (record === null) throw error;
      return { session: { ...this.seen(record, this.outageMs), isConfirmed: false } };
    }
  }

  /**
   * Changes the named keys of `data` and leaves all others as they are, whoever writes them meanwhile. Resolves with the
   * session when the store has it.
   */
  async change(token: string, change: Change): Promise<Session> {
    const id = idOf(token);
    if (id === null || this.ends.has(keyOf(id))) throw ended();
    const record = await this.writes.change(keyOf(id), change);
    this.recent.note(keyOf(id), record, performance.now());
    return this.seen(record, this.lifetimes.idleMs);
  }

  /** Ends the session: here at once, and in other processes once the store has deleted it. */
  async end(token: string | undefined): Promise<void> {
    const id = idOf(token);
    if (id === null) return;
    this.recent.forget(keyOf(id));
    await this.ends.end(keyOf(id));
  }

  async of(user: string): Promise<ListedSession[]> {
    const found: ListedSession[] = [];
    for (let after: string | undefined; ;) {
      const page = await this.store.list(prefixOf(user), after === undefined ? {} : { after });
      for (const { key, value, ttlMs } of page.entries) {
        const record = decoded(value);
        if (record === null || this.ends.has(key)) continue;
        const unusedMs = Math.max(0, this.lifetimes.idleMs - (ttlMs ?? 0));
        found.push({ handle: key, claims: record.claims, startedUnixMs: record.startedUnixMs, unusedMs });
      }
      if ((after = page.next) === undefined) return found;
    }
  }

  /** Counts the sessions of all users, by paging through them. */
  async count(): Promise<number> {
    let sum = 0;
    for (let after: string | undefined; ;) {
      const page = await this.store.list(ALL, { limit: PAGE_ENTRIES_MAX, ...(after === undefined ? {} : { after }) });
      sum += page.entries.length;
      if ((after = page.next) === undefined) return sum;
    }
  }

  /** Ends one of the user's sessions, by a handle from `of`. */
  async endOne(user: string, handle: string): Promise<void> {
    if (!handle.startsWith(prefixOf(user))) throw ended();
    this.recent.forget(handle);
    await this.ends.end(handle);
  }

  /** Ends all sessions of a user except the one with the token `except`. Returns their number. */
  async endAll(user: string, except?: string): Promise<number> {
    const kept = idOf(except);
    const sessions = (await this.of(user)).filter(({ handle }) => kept === null || handle !== keyOf(kept));
    for (const { handle } of sessions) await this.endOne(user, handle);
    return sessions.length;
  }

  /** A token known only to this session's pages. A form without it comes from another site. */
  csrfToken(token: string): string {
    return createHmac('sha256', idOf(token) ?? '')
      .update('csrf')
      .digest('base64url');
  }

  isCsrfToken(token: string, given: string): boolean {
    const [right, other] = [Buffer.from(this.csrfToken(token)), Buffer.from(given)];
    return idOf(token) !== null && right.length === other.length && timingSafeEqual(right, other);
  }

  private async confirmed(id: string, held: StoredValue, isUse: boolean): Promise<Found | null> {
    const key = keyOf(id);
    const record = decoded(held.value);
    const ttlMs = record === null ? null : ttlOf(this.lifetimes, record.endsUnixMs, this.nowUnixMs());
    if (record === null || ttlMs === null) return null;
    this.recent.note(key, record, performance.now());
    if (!isUse || !isTouchDue(this.lifetimes, ttlMs, held.ttlMs))
      return { session: this.seen(record, held.ttlMs ?? ttlMs) };
    // Ignore a failed renewal: a read-only store, such as a full Redis, still confirms sessions.
    const isThere = await this.store.touch(key, ttlMs).catch(() => true);
    return isThere ? { session: this.seen(record, ttlMs), token: this.tokenOf(id, record) } : null;
  }

  /** The session from this process's cache, or else from the proof in the cookie. */
  private remembered(id: string, token: string): SessionRecord | null {
    const nowUnixMs = this.nowUnixMs();
    const known = this.recent.get(keyOf(id), performance.now());
    if (known !== undefined) return known.endsUnixMs > nowUnixMs ? known : null;
    if (this.outageMs === 0) return null;
    const proof = proven(id, token.slice(id.length + 1), (keyId) => this.keys.withId(keyId), nowUnixMs);
    return proof === null ? null : { ...proof, data: {} };
  }

  private async endSurplus(user: string): Promise<void> {
    const sessions = await this.of(user);
    const surplus = sessions
      .toSorted((one, other) => other.unusedMs - one.unusedMs || one.startedUnixMs - other.startedUnixMs)
      .slice(0, -this.perUserMax);
    for (const { handle } of surplus) await this.endOne(user, handle);
  }

  private tokenOf(id: string, record: SessionRecord): string {
    const key = this.outageMs === 0 ? undefined : this.keys.signing();
    return key === undefined ? id : `${id}.${proofOf(id, record, key, this.nowUnixMs() + this.outageMs)}`;
  }

  private seen(record: SessionRecord, leftMs: number): Session {
    return {
      ...record,
      expiresUnixMs: Math.min(record.endsUnixMs, this.nowUnixMs() + leftMs),
      isConfirmed: true,
    };
  }
}

const isAway = (error: unknown): boolean => error instanceof StoreError && error.retriable;

/** A token is `id` or `id.proof`. */
function idOf(token: string | undefined): string | null {
  if (token === undefined || token.length > TOKEN_CHARACTERS_MAX) return null;
  const [id = ''] = token.split('.', 1);
  return isId(id) ? id : null;
}
