/**
 * Resolves the host names of members, for requests, probes, lanes and discovery alike. All who ask for a name share the
 * lookup that is under way, and no name waits for another.
 *
 * While the answer for a name is late, its previous addresses are used, so that silent name servers do not make members
 * look unreachable. They are forgotten if the name is denied, or stays unanswered while other names are answered: its
 * member is then gone, and the address may have a new owner.
 */
import { isIP } from 'node:net';
import { systemTimers, type Timers } from '@muster/base';
import { type LookUp, unanswered } from './look-up.js';

interface Entry {
  addresses: readonly string[] | null;
  /** When the latest lookup began. */
  askedAtMs: number;
  /** The latest lookup that has ended got no answer. */
  isSilent: boolean;
  /** While a lookup is under way: its result, or what takes its place once it is late. */
  pending: Promise<readonly string[]> | null;
}

/** A name with previous addresses, or one that was silent before, waits this long for its answer. Milliseconds. */
const LATE_MS = 100;
/** Any other name waits this long, which allows for a lost packet. Its lookup goes on. Milliseconds. */
const WAIT_MS_MAX = 2500;
/** How old the addresses of `recent` may be, and how long it waits for a new name. Milliseconds. */
const RECENT = { ageMs: 5000, waitMs: 500 };
const NAMES_MAX = 20_000;

export class MemberResolver {
  private readonly entries = new Map<string, Entry>();
  /** When the latest lookup began that a name server has answered. */
  private answeredAtMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly lookUp: LookUp,
    private readonly timers: Timers = systemTimers,
  ) {}

  /** The current addresses. Rejects with the codes of `dns.lookup`. */
  find(host: string): Promise<readonly string[]> {
    if (isIP(host) !== 0) return Promise.resolve([host]);
    const entry = this.entryOf(host);
    return entry.pending ?? this.begin(host, entry);
  }

  /** For those who ask often and must answer soon: the addresses of a few seconds ago. Empty if there are none. */
  async recent(host: string, onFailure: () => void): Promise<readonly string[]> {
    if (isIP(host) !== 0) return [host];
    const entry = this.entryOf(host);
    if (entry.pending === null && this.timers.nowMs() - entry.askedAtMs >= RECENT.ageMs)
      this.begin(host, entry).catch(onFailure);
    const leftMs = entry.askedAtMs + RECENT.waitMs - this.timers.nowMs();
    if (entry.addresses === null && entry.pending !== null && leftMs > 0)
      await this.within(entry.pending, leftMs, () => []).catch(() => undefined);
    return entry.addresses ?? [];
  }

  private entryOf(host: string): Entry {
    let entry = this.entries.get(host);
    if (entry !== undefined) return entry;
    if (this.entries.size >= NAMES_MAX) this.entries.delete(this.entries.keys().next().value as string);
    entry = { addresses: null, askedAtMs: Number.NEGATIVE_INFINITY, isSilent: false, pending: null };
    this.entries.set(host, entry);
    return entry;
  }

  private begin(host: string, entry: Entry): Promise<readonly string[]> {
    entry.askedAtMs = this.timers.nowMs();
    const waitMs = entry.addresses !== null || entry.isSilent ? LATE_MS : WAIT_MS_MAX;
    entry.pending = this.within(this.refresh(host, entry), waitMs, () => {
      if (entry.addresses === null) throw unanswered(host);
      return entry.addresses;
    });
    return entry.pending;
  }

  private async refresh(host: string, entry: Entry): Promise<readonly string[]> {
    try {
      const { addresses, isFromNameServer } = await this.lookUp(host);
      if (isFromNameServer) this.answeredAtMs = Math.max(this.answeredAtMs, entry.askedAtMs);
      entry.isSilent = false;
      return (entry.addresses = addresses);
    } catch (error) {
      entry.isSilent = (error as NodeJS.ErrnoException).code !== 'ENOTFOUND';
      if (!entry.isSilent || this.answeredAtMs > entry.askedAtMs) entry.addresses = null;
      if (entry.addresses === null) throw error;
      return entry.addresses;
    } finally {
      entry.pending = null;
    }
  }

  /** A timer that this process has held up runs before the answer that came meanwhile is read, so it waits a turn. */
  private within<T>(promise: Promise<T>, waitMs: number, instead: () => T): Promise<T> {
    const late = new Promise<void>((resolve) => {
      const timer = this.timers.wakeAfter(waitMs, () => this.timers.immediately(resolve));
      promise.catch(() => undefined).finally(() => timer.cancel());
    });
    return Promise.race([promise, late.then(instead)]);
  }
}
