/**
 * Decides which unauthenticated connection to close when there are too many.
 *
 * It is the oldest one of the address that has the most. Idle sockets therefore cannot lock out a member, which needs
 * only two round trips to authenticate.
 */
export class PendingHandshakes<S> {
  /** Addresses by connection, the oldest first. */
  private readonly addresses = new Map<S, string>();

  constructor(private readonly countMax: number) {}

  /** Returns the connection to evict, if any. */
  came(stranger: S, address: string): S | null {
    this.addresses.set(stranger, address);
    if (this.addresses.size <= this.countMax) return null;
    const leaving = this.oldestOfTheMost();
    if (leaving !== null) this.addresses.delete(leaving);
    return leaving;
  }

  /** The connection was closed or authenticated. */
  left(stranger: S): void {
    this.addresses.delete(stranger);
  }

  all(): S[] {
    return [...this.addresses.keys()];
  }

  private oldestOfTheMost(): S | null {
    const counts = new Map<string, number>();
    for (const address of this.addresses.values()) counts.set(address, (counts.get(address) ?? 0) + 1);
    const most = Math.max(...counts.values());
    for (const [stranger, address] of this.addresses) if (counts.get(address) === most) return stranger;
    return null;
  }
}
