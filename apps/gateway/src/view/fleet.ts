/** The port that presents the gateways of a cluster as one fleet. */
import type { StoreKind } from '@muster/shared-store';

export type BackendType = StoreKind | 'coordinators';

export interface FleetNode {
  readonly nodeId: string;
  readonly url: string;
  /** False if the node has timed out or was declared DOWN. */
  readonly isActive: boolean;
  /** The node's silence at the last update, so that a backend outage does not add to it. Milliseconds, >= 0. */
  readonly silentMs: number;
  /** Age of that update. Milliseconds, >= 0. */
  readonly staleMs: number;
  readonly startedUnixMs: number;
}

export interface BackendCheck {
  readonly isConnected: boolean;
  /** `host:port`, or a path. */
  readonly host: string;
  readonly latencyMs: number | null;
  /** Null when all is well. */
  readonly error: string | null;
}

export interface Fleet {
  readonly type: BackendType;
  /** False for a gateway that stands alone. */
  readonly isEnabled: boolean;
  /** Sorted by node id, without nodes that have left. */
  nodes(): readonly FleetNode[];
  /** The currently known backend fault, or null. Does no I/O. */
  fault(): string | null;
  /** Asks the backend. Never rejects. */
  check(): Promise<BackendCheck>;
}

export const FLEET = Symbol('FLEET');
