/** Everything that a Raft group needs from outside. The simulation supplies a platform that runs in virtual time. */
import { type NodePlatform, WORKER_PLATFORM } from '../driver/raft-node.js';
import { RaftStore } from '../store/raft-store.js';
import { Introductions } from './introductions.js';
import { PortHold } from './port-hold.js';

/** The part of the store that the main thread uses before the Raft thread opens it. */
export type GroupStore = Pick<RaftStore, 'identity' | 'note' | 'putNote' | 'found' | 'restore' | 'close'>;
export type HeldPort = Pick<PortHold, 'port' | 'release'>;
/** HTTP requests to other coordinators. */
export type PeerClient = Pick<Introductions, 'ask' | 'of' | 'join'>;

export interface Platform extends NodePlatform {
  /** Length of a tick of the Raft loop. */
  readonly tickMs: number;
  /** A number in [0, 1). */
  random(): number;
  openStore(path: string, stateVersionMax?: number): GroupStore;
  holdPort(host: string, port: number): Promise<HeldPort>;
  peerClient(...settings: ConstructorParameters<typeof Introductions>): PeerClient;
}

export const SYSTEM_PLATFORM: Platform = {
  ...WORKER_PLATFORM,
  tickMs: 10,
  random: Math.random,
  openStore: (path, stateVersionMax) => RaftStore.open(path, stateVersionMax),
  holdPort: (host, port) => PortHold.take(host, port),
  peerClient: (...settings) => new Introductions(...settings),
};
