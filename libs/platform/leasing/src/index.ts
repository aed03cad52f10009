export {
  type LockStore,
  lockStoreOf,
  type LockStoreOptions,
  type RunCoordinator,
  runCoordinatorOf,
} from './holder/adapters.js';
export type { HolderOptions, LeaseTransport } from './holder/channel.js';
export { type HttpLeaseOptions, HttpTransport, leaseClientOverHttp } from './holder/http-transport.js';
export {
  type LeadFunction,
  type Leadership,
  type LeadOptions,
  type Lease,
  LeaseError,
  type LeaseErrorCode,
  type LeaseOptions,
  type WaitOptions,
} from './holder/lease.js';
export { LeaseClient } from './holder/lease-client.js';
export { KeeperWitness } from './keeper/keeper-witness.js';
export { LeaseKeeper, type LeaseKeeperOptions, type LeaseLog } from './keeper/lease-keeper.js';
export { LeaseState } from './keeper/lease-state.js';
export { LeaseWaits } from './keeper/lease-waits.js';
export { hostSockets } from './witness/host-sockets.js';
export type { Sockets } from './witness/sockets.js';
