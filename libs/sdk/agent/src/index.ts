import { installEarlyHooks } from './integrations/list.js';

installEarlyHooks();

export { Agent } from './agent.js';
export { AgentModule, ConsumerHealthModule } from './nest/agent.module.js';
export type { AgentAsyncOptions } from './nest/async-options.js';
export { type RequestSource } from './requests/requests.js';
export { type CheckFunction, type CheckOptions, type CheckOutcome, type AnyCheck } from './vitals/checks.js';
export { countOomKills } from './vitals/host-limits.js';
export { ConsumerHealth, type ConsumerHealthOptions, type ConsumerIndicator } from './consumers/consumer-health.js';
export type {
  ConfluentConsumer,
  ConsumerPort,
  ConsumerStatus,
  ConsumerWatch,
  KafkaJsConsumer,
  Liveness,
  PlatformaticConsumer,
  RecordPlace,
  WatchableConsumer,
  WatchOptions,
} from './consumers/port.js';
export { CoordinatorList, type CoordinatorListOptions } from './lane/coordinator-list.js';
export type { CoordinatorSource } from './options/options.js';
export { type HeldNodeId, holdNodeId } from './identity/held-node-id.js';
export { defaultNodeId } from './identity/incarnation.js';
export {
  type LeadFunction,
  type Leadership,
  type LeadOptions,
  type Lease,
  LeaseError,
  type LeaseErrorCode,
  type LeaseOptions,
  type LockStore,
  type LockStoreOptions,
  type RunCoordinator,
  type WaitOptions,
} from '@muster/leasing';
export { type TextLogger } from './runtime/logger.js';
export { countOwnCall, countOwnWork, type OwnWork } from './observe/own-work.js';
export { classOfPgOutage } from './observe/pg-errors.js';
export { type MemberAgentOptions, memberOptions } from './options/member-options.js';
export { type AgentOptions, type KafkaBeatOptions, type DrainListener } from './options/options.js';
export { preloads, runs } from './preload/from-outside.js';
export { type ProgramFacts, programs } from './heartbeats/program-facts.js';
export { type PreloadStatus } from './preload/status.js';
export type { ClientTlsOptions } from '@muster/net';
