/**
 * Records the last contact with each member, and the round-trip time of heartbeats.
 *
 * A leader's contact counts from when it sent a heartbeat, because another leader may have been elected while the reply
 * travelled. Elections and step-downs do not use these times; the Raft core counts ticks.
 */
import { committedIndex, type Configuration, type Message, type PeerId } from '@muster/raft';

/** Number of heartbeat rounds whose send times are kept. */
const ROUNDS_MAX = 1024;
/** Weight of a new sample in the smoothed round-trip time, as in TCP. */
const SMOOTHING = 1 / 8;

export interface Contact {
  /** When its latest message arrived. */
  lastSeenMs: number;
  /** Send time of the latest heartbeat that it answered in this term, or null. */
  answeredAtMs: number | null;
  rttMs: number | null;
}

export class PeerContacts {
  private readonly contacts = new Map<PeerId, Contact>();
  private readonly sentAtMs = new Map<number, number>();
  private term = 0;

  /** Records the send time of outgoing heartbeats. */
  sending(messages: readonly Message[], nowMs: number): void {
    for (const message of messages) {
      if (message.kind !== 'heartbeat' || this.sentAtMs.has(message.round)) continue;
      this.sentAtMs.set(message.round, nowMs);
      for (const oldest of this.sentAtMs.keys()) {
        if (this.sentAtMs.size <= ROUNDS_MAX) break;
        this.sentAtMs.delete(oldest);
      }
    }
  }

  /** `term` is the local term after the message was handled. */
  received(message: Message, term: number, nowMs: number): void {
    if (term !== this.term) {
      this.term = term;
      for (const contact of this.contacts.values()) contact.answeredAtMs = null;
    }
    const contact = this.contacts.get(message.from) ?? { lastSeenMs: nowMs, answeredAtMs: null, rttMs: null };
    this.contacts.set(message.from, contact);
    contact.lastSeenMs = nowMs;
    if (message.term !== term) return;
    // A member that voted for us knew of no later leader at that moment.
    if (message.kind === 'vote-reply' && message.granted && !message.isPre) contact.answeredAtMs ??= nowMs;
    if (message.kind !== 'heartbeat-reply') return;
    const sentAtMs = this.sentAtMs.get(message.round);
    if (sentAtMs === undefined) return;
    contact.answeredAtMs = Math.max(sentAtMs, contact.answeredAtMs ?? sentAtMs);
    const sampleMs = nowMs - sentAtMs;
    contact.rttMs = contact.rttMs === null ? sampleMs : contact.rttMs + (sampleMs - contact.rttMs) * SMOOTHING;
  }

  of(peer: PeerId): Readonly<Contact> | null {
    return this.contacts.get(peer) ?? null;
  }

  /** Send time of the latest heartbeat that a majority answered (both majorities, if joint), or null. */
  majorityAtMs(config: Configuration, self: PeerId, nowMs: number): number | null {
    // The same arithmetic as for a log: the latest moment that a majority has reached.
    const atMs = committedIndex(config, (peer) =>
      peer === self ? nowMs : (this.contacts.get(peer)?.answeredAtMs ?? -Infinity),
    );
    return Number.isFinite(atMs) ? atMs : null;
  }

  /** Forgets all other peers. */
  keep(members: readonly PeerId[]): void {
    for (const peer of this.contacts.keys()) if (!members.includes(peer)) this.contacts.delete(peer);
  }
}
