/**
 * The order of those who wait for a lease, in the leader's memory. Nothing is granted to a waiter that has not just
 * asked, since it may be dead. The one that has waited longest only has a short head start.
 */
export const HEAD_START_MS = 200;
const WAITERS_MAX = 100;
const QUEUES_MAX = 20_000;

interface Queue {
  owners: string[];
  /** The end of the head start; null until another waiter has asked for the free lease. */
  openMs: number | null;
}

export class Turns {
  private readonly queues = new Map<string, Queue>();

  join(key: string, owner: string): void {
    const queue = this.queues.get(key) ?? { owners: [], openMs: null };
    if (queue.owners.length < WAITERS_MAX && !queue.owners.includes(owner)) queue.owners.push(owner);
    this.queues.set(key, queue);
    const [oldest = key] = this.queues.keys();
    if (this.queues.size > QUEUES_MAX) this.queues.delete(oldest);
  }

  /** Whether a waiter may take the lease, which is free. */
  mayTake(key: string, owner: string, nowMs: number): boolean {
    const queue = this.queues.get(key);
    if (queue === undefined || queue.owners[0] === owner) return true;
    queue.openMs ??= nowMs + HEAD_START_MS;
    return nowMs >= queue.openMs;
  }

  /** Waiters ahead of the new holder have missed their turn. Those that are alive queue again. */
  granted(key: string, owner: string): void {
    const queue = this.queues.get(key);
    if (queue === undefined) return;
    queue.owners = queue.owners.slice(queue.owners.indexOf(owner) + 1);
    queue.openMs = null;
    if (queue.owners.length === 0) this.queues.delete(key);
  }

  clear(): void {
    this.queues.clear();
  }
}
