/** Tracks which addresses are nodes of the same cluster, and on which of those nodes its clients rely at present. */
import { TARGET_LENGTH_MAX } from '@muster/contracts';
import { safely } from '../hooks/guards.js';

/** Holds what one client knows about its cluster. All addresses have the form `HOST:PORT`. */
export interface ClusterView {
  readonly id: string;
  readonly nodes: readonly string[];
  /** The nodes to which the client sends commands. The list is empty until the client has found them. */
  readonly serving: readonly string[];
  /** The address of the Sentinel that names the whole cluster. Stored mutes and baselines use that name. */
  readonly entry?: string | undefined;
}

export interface ClusterClient {
  /** Returns undefined while the client is closed. */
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

  /** Follows a client by a weak reference, so the library's own client object must keep `client` alive. */
  follow(client: ClusterClient): void {
    if (this.clients.length < CLIENTS_MAX) this.clients.push(new WeakRef(client));
  }

  /** Notes that the program also has a client for this address that knows nothing of a cluster. */
  noteDirect(address: string): void {
    if (this.direct.size < NODES_MAX) this.direct.add(address);
  }

  refresh(): readonly ClusterView[] {
    this.clients = this.clients.filter((client) => client.deref());
    this.views = this.clients.flatMap((client) => safely(() => client.deref()?.view()) ?? []);
    for (const { id, nodes } of this.views) this.name(id, nodes);
    return this.views;
  }

  /** True if the address belongs to a cluster whose serving nodes a client has found. */
  isMapped(address: string): boolean {
    const id = this.ids.get(address);
    return (
      id !== undefined &&
      !this.direct.has(address) &&
      this.views.some((view) => view.id === id && view.serving.length > 0)
    );
  }

  servingWith(address: string): readonly string[] {
    return this.views.find(({ serving }) => serving.includes(address))?.serving ?? [];
  }

  /** True if no command depends on this node, which is so for a Sentinel, an unused replica and a replaced primary. */
  isSpare(address: string): boolean {
    return this.isMapped(address) && !this.views.some(({ serving }) => serving.includes(address));
  }
}

/** The clusters belong to the process, because programs make their clients before there is an agent. */
export const clusters = new Clusters();
