/** Names for the parts of the platform that `raft-node` runs on. */
import type { Platform } from '@muster/raft-node';

export type GroupStore = ReturnType<Platform['openStore']>;
export type PeerClient = ReturnType<Platform['peerClient']>;
export type JoinOutcome = Awaited<ReturnType<PeerClient['join']>>;
export type RaftThread = ReturnType<Platform['startThread']>;
export type LoopSetup = Parameters<Platform['startThread']>[0];
export type ToLoop = Parameters<RaftThread['post']>[0];
export type FromLoop = Parameters<Parameters<Platform['startThread']>[1]>[0];
