export { CONFIRM_EVERY_MS, type SeenTerm } from './coverage.js';
export { NO_LONGER_A_MEMBER, type StoredChange } from './member-spans.js';
export {
  type HistoryQuery,
  memberHistory,
  membersAt,
  serviceHistory,
  servicesHistory,
  type StoredHistory,
} from './reports.js';
