/** The IP addresses of the hosts that members announce. Most announce a name, and an A record needs an address. */
import { isIP } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Lookup } from '@muster/config';

interface Entry {
  ips: Promise<readonly string[]>;
  /** Infinite while a lookup is under way. */
  refreshAtMs: number;
}

const FRESH_MS = 5000;
/** One slow name must not hold back the answer about the other instances. */
const WAIT_MS_MAX = 500;
const HOSTS_MAX = 20_000;

export class HostAddresses {
  private readonly entries = new Map<string, Entry>();

  constructor(
    private readonly lookup: Lookup,
    private readonly onFailure: (host: string) => void,
  ) {}

  /** Only the first question about a name waits. Later ones get the last result while it is refreshed. */
  of(host: string, nowMs: number): Promise<readonly string[]> {
    if (isIP(host) !== 0) return Promise.resolve([host]);
    const known = this.entries.get(host);
    if (known !== undefined) {
      if (nowMs >= known.refreshAtMs) void this.refresh(host, known, nowMs);
      return known.ips;
    }
    if (this.entries.size >= HOSTS_MAX) this.entries.clear();
    const entry: Entry = { ips: Promise.resolve([]), refreshAtMs: nowMs };
    this.entries.set(host, entry);
    entry.ips = Promise.race([this.refresh(host, entry, nowMs), pause(WAIT_MS_MAX, [], { ref: false })]);
    return entry.ips;
  }

  /** A failed lookup keeps the addresses that were known. */
  private async refresh(host: string, entry: Entry, nowMs: number): Promise<readonly string[]> {
    entry.refreshAtMs = Number.POSITIVE_INFINITY;
    try {
      const ips = await this.lookup(host);
      entry.ips = Promise.resolve(ips);
      return ips;
    } catch {
      this.onFailure(host);
      return [];
    } finally {
      entry.refreshAtMs = nowMs + FRESH_MS;
    }
  }
}
