/** Which addresses are nodes of one cluster, and which of those its clients rely on now. */
import { TARGET_LENGTH_MAX } from '@muster/contracts';
import { safely } from '../hooks/guards.js';

/** What one client knows. All addresses are `HOST:PORT`. */
export interface ClusterView {
  readonly id: string;
  readonly nodes: readonly string[];
  /** The nodes to which it sends commands. Empty until it has found them. */
  readonly serving: readonly string[];
  /** The Sentinel after which agents up to 1.2 name the whole. */
  readonly entry?: string | undefined;
}

export interface ClusterClient {
  /** Undefined while it is closed. */
  view(): ClusterView | undefined;
}

const NODES_MAX = 1000;
const CLIENTS_MAX = 256;

export class Clusters {
  private readonly ids = new Map<string, string>();
  private readonly direct = new Set<string>();
  private clients: WeakRef<ClusterClient>[] = [];
  private views: ClusterView[] = [];

  name(id: string, nodes: readonly string[]): void {
    for (const node of nodes) this.ids.set(node, id.slice(0, TARGET_LENGTH_MAX));
    for (const oldest of this.ids.keys()) if (this.ids.size <= NODES_MAX || !this.ids.delete(oldest)) break;
  }

  idOf(address: string): string | undefined {
    return this.ids.get(address);
  }

  /** The client of the library must keep `client` alive. */
  follow(client: ClusterClient): void {
    if (this.clients.length < CLIENTS_MAX) this.clients.push(new WeakRef(client));
  }

  /** The program also has an ordinary client for this address. */
  noteDirect(address: string): void {
    if (this.direct.size < NODES_MAX) this.direct.add(address);
  }

  refresh(): readonly ClusterView[] {
    this.clients = this.clients.filter((one) => one.deref());
    this.views = this.clients.flatMap((one) => safely(() => one.deref()?.view()) ?? []);
    for (const { id, nodes } of this.views) this.name(id, nodes);
    return this.views;
  }

  /** A client of its cluster has found the nodes that serve. */
  isMapped(address: string): boolean {
    const id = this.ids.get(address);
    return (
      id !== undefined && !this.direct.has(address) && this.views.some((one) => one.id === id && one.serving.length > 0)
    );
  }

  servingWith(address: string): readonly string[] {
    return this.views.find(({ serving }) => serving.includes(address))?.serving ?? [];
  }

  /** No command depends on it: a Sentinel, an unused replica, or a primary that was replaced. */
  isSpare(address: string): boolean {
    return this.isMapped(address) && !this.views.some(({ serving }) => serving.includes(address));
  }
}

/** Programs make their clients before there is an agent. */
export const clusters = new Clusters();
