/** Follows the connections of the program's port from one look to the next, and counts those that get no answer. */
import { Recent } from '../recent.js';

/** Describes a connection to the program's port, as the operating system lists it. */
export interface Connection {
  /** Tells the connection from all others of this moment. */
  readonly key: string;
  readonly peerPort: number;
  /** `left` means that the client has closed the connection, and the program has not. */
  readonly state: 'open' | 'left' | 'closed';
  readonly unreadBytes: number;
}

/** Counts connections by what has become of them since the previous look. One connection may count in several fields. */
export interface Signs {
  /** Its request has lain unread for long, or until the client gave up. This is the only certain sign. */
  unread: number;
  /** Its client has given up, and the program is still busy with it. */
  left: number;
  /** No span has named it in time. That is usual for a health check by TCP, a stream or an untraced path. */
  silent: number;
  /** It is silent, although it has stayed open for a while. */
  held: number;
}

/** A request hangs after this time, as it does for the agent. */
export const HUNG_MS = 10_000;
/** A client that leaves sooner could not have expected an answer yet. */
const GIVEN_UP_MS = 1000;
/** A program that is not blocked closes a connection within this time after its client. */
const LINGERS_MS = 5000;
/** A connection that is open at two looks in a row is held. */
const HELD_MS = 500;
/** A short connection may be seen this much later than its span arrives. */
const LOOK_LAG_MS = 6000;
const PORTS_REMEMBERED = { count: 65_536, ms: HUNG_MS + 2 * LOOK_LAG_MS };
const LOST_PORTS_REMEMBERED = { count: 10_000, ms: 120_000 };

class Followed {
  /** The latest look at which both sides were connected. */
  openAtMs: number | undefined;
  isJudged = false;
  isUnread = false;
  private isLeft = false;
  private unreadSinceMs: number;
  private leftSinceMs: number | undefined;

  constructor(
    public latest: Connection,
    readonly sinceMs: number,
  ) {
    this.unreadSinceMs = sinceMs;
  }

  /** Returns the sign that the connection gives for the first time. */
  see(connection: Connection, nowMs: number): 'unread' | 'left' | undefined {
    const { state, unreadBytes } = connection;
    // A number that changes belongs to an upload, which the program reads at its own pace.
    if (unreadBytes !== this.latest.unreadBytes) this.unreadSinceMs = nowMs;
    this.latest = connection;
    if (state === 'open') this.openAtMs = nowMs;
    if (state === 'left') this.leftSinceMs ??= nowMs;
    if (state === 'closed' || this.isUnread || this.isLeft) return undefined;
    if (unreadBytes > 0) {
      this.isUnread = nowMs - this.unreadSinceMs >= (state === 'left' ? GIVEN_UP_MS : HUNG_MS);
      return this.isUnread ? 'unread' : undefined;
    }
    // A check by TCP leaves at once, so it is never seen open.
    this.isLeft = this.openAtMs !== undefined && nowMs - (this.leftSinceMs ?? nowMs) >= LINGERS_MS;
    return this.isLeft ? 'left' : undefined;
  }
}

export class Connections {
  private followed: Map<string, Followed> | undefined;
  private readonly answeredAtMs = new Recent<number>(PORTS_REMEMBERED);
  private readonly lostPorts = new Recent<true>(LOST_PORTS_REMEMBERED);

  /** Notes that a span names this port of a client. Returns true if its request has been counted as unread. */
  noteAnswer(peerPort: number, nowMs: number): boolean {
    this.answeredAtMs.set(String(peerPort), nowMs, nowMs);
    return this.lostPorts.take(String(peerPort)) === true;
  }

  look(connections: readonly Connection[], nowMs: number): Signs {
    const signs = { unread: 0, left: 0, silent: 0, held: 0 };
    const [earlier, followed] = [this.followed, new Map<string, Followed>()];
    for (const connection of connections) {
      const known = earlier?.get(connection.key);
      const isReused = known?.latest.state === 'closed' && connection.state !== 'closed';
      const entry = known === undefined || isReused ? new Followed(connection, nowMs) : known;
      // The connections of the first look may have had their spans before anybody listened.
      entry.isJudged ||= earlier === undefined;
      followed.set(connection.key, entry);
      const sign = entry.see(connection, nowMs);
      if (sign !== undefined) signs[sign] += 1;
      if (sign === 'unread') this.lostPorts.set(String(connection.peerPort), true, nowMs);
    }
    for (const [key, entry] of earlier ?? []) if (!entry.isJudged && !followed.has(key)) followed.set(key, entry);
    for (const entry of followed.values()) this.judge(entry, signs, nowMs);
    this.followed = followed;
    return signs;
  }

  private judge(entry: Followed, signs: Signs, nowMs: number): void {
    const { sinceMs, openAtMs = sinceMs, latest } = entry;
    if (entry.isJudged || nowMs - sinceMs < HUNG_MS) return;
    entry.isJudged = true;
    const isAnswered = (this.answeredAtMs.get(String(latest.peerPort)) ?? -Infinity) >= sinceMs - LOOK_LAG_MS;
    if (isAnswered || entry.isUnread) return;
    signs.silent += 1;
    if (openAtMs - sinceMs >= HELD_MS) signs.held += 1;
  }
}
