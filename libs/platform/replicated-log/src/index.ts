export { canAgree, isNeeded } from './agreeing.js';
export { type LogGroup } from './log-group.js';
export { whyNoPart } from './log-status.js';
export { PublishingLoop } from './publishing-loop.js';
export { RaftLog } from './raft-log.js';
export {
  type LogEntry,
  type LogStatus,
  type LeaderState,
  type Proposed,
  type ProposeOptions,
  type ReplicatedLog,
  type StateMachine,
} from './replicated-log.js';
export { decodeState, encodePieces } from './state-codec.js';
