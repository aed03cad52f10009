/** Messages between the main thread and the Raft thread. Both post them in ordered batches. */
import type { ConfigChange, Configuration, PeerId, RaftStatus } from '@muster/raft';
import type { LoopCounts, Peers, Pulse, Role, TransportCounters } from '@muster/raft-group';
import type { Credentials, TlsOptions } from '../transport/channel.js';

export interface LoopSetup {
  readonly nodeId: PeerId;
  readonly clusterId: string;
  /** The first secret is used to authenticate; all are accepted. */
  readonly secret: string | readonly string[];
  readonly tls: TlsOptions | null;
  readonly storePath: string;
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** The address that peers dial; null to use `host` and `port`. */
  readonly advertise: string | null;
  readonly peers: Peers;
  /** The founding members, identical on each of them. Null to join a group, or to continue with the stored one. */
  readonly found: Configuration | null;
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Number of entries kept before a snapshot, for slow members. */
  readonly keepEntries: number;
  /** A leader hands over when its free disk space falls below this, while it can still write. */
  readonly lowWaterBytes: number;
  /** Limit of entries that wait for the main thread, besides those restored at the start. It bounds memory. */
  readonly unappliedMax: number;
  /** Highest supported state version. */
  readonly stateVersionMax: number;
}

export type ToLoop =
  | { readonly kind: 'propose'; readonly id: number; readonly data: Uint8Array }
  | { readonly kind: 'change'; readonly id: number; readonly change: ConfigChange }
  | { readonly kind: 'read'; readonly id: number }
  | { readonly kind: 'transfer'; readonly id: number; readonly to: PeerId }
  | { readonly kind: 'status'; readonly id: number }
  | { readonly kind: 'compact'; readonly id: number; readonly index: number; readonly data: Uint8Array }
  | { readonly kind: 'peers'; readonly peers: Peers }
  | { readonly kind: 'credentials'; readonly credentials: Credentials }
  /** Occasional progress report of the main thread. */
  | { readonly kind: 'applied'; readonly index: number }
  | { readonly kind: 'stop' };

export interface AppliedEntry {
  readonly index: number;
  readonly term: number;
  /** Null for entries that are Raft's own. */
  readonly data: Uint8Array | null;
}

export interface NodeStatus extends RaftStatus {
  readonly storeId: string;
  readonly clusterId: string;
  readonly address: string;
  readonly connected: readonly PeerId[];
  readonly transport: TransportCounters;
  readonly counts: Readonly<LoopCounts>;
}

export type Refusal =
  | { readonly kind: 'not-leader'; readonly leaderId: PeerId | null }
  | { readonly kind: 'busy' | 'refused'; readonly reason: string };

export type FromLoop =
  | { readonly kind: 'started'; readonly address: string; readonly storeId: string; readonly appliedIndex: number }
  | { readonly kind: 'restore'; readonly index: number; readonly data: Uint8Array }
  | { readonly kind: 'apply'; readonly entries: readonly AppliedEntry[] }
  /** The requests `ids` got consecutive indices, starting at `index`. */
  | { readonly kind: 'appended'; readonly ids: readonly number[]; readonly index: number; readonly term: number }
  | { readonly kind: 'denied'; readonly id: number; readonly why: Refusal }
  | { readonly kind: 'transferring' | 'compacted'; readonly id: number }
  | { readonly kind: 'readable'; readonly id: number; readonly index: number | null }
  | { readonly kind: 'status'; readonly id: number; readonly status: NodeStatus }
  | { readonly kind: 'role'; readonly role: Role }
  | { readonly kind: 'pulse'; readonly pulse: Pulse }
  | { readonly kind: 'address'; readonly nodeId: PeerId; readonly address: string }
  | { readonly kind: 'warning'; readonly text: string }
  /** The loop has stopped and closed its connections. */
  | { readonly kind: 'failed'; readonly text: string };
