export { readExit } from './sentences/read-exit.js';
export { readFault } from './sentences/read-fault.js';
export { readReason } from './sentences/read-reason.js';
export { WORDS_OF_2_0, writeExit } from './sentences/write.js';
export { upgradeProblemEdit, upgradeProblemState } from './problems/read.js';
export {
  OWN_LISTS_FROM,
  type ReleasedProblemState,
  type StoredProblemEdit,
  type StoredProblemState,
} from './problems/released-shapes.js';
export { toReleasedEdit, toReleasedState } from './problems/write.js';
export { type RecordedLine, toRecordedTick, upgradeLine } from './recordings.js';
export { groupInVersion, upgradeBeat, upgradeGroup } from './consumers.js';
export {
  FACTS_FROM,
  toReleasedCommand,
  toReleasedSnapshot,
  upgradeCommand,
  upgradeSnapshot,
  wordingAt,
} from './agreed-members.js';
export {
  saysRemoved,
  upgradeEvent,
  upgradeHistory,
  upgradeMark,
  upgradeMember,
  upgradeReason,
  upgradeStatus,
  upgradeWatchMessage,
  upgradeWhy,
} from './members.js';
