export { CONFIRM_EVERY_MS, type SeenTerm } from './coverage.js';
export { type StoredChange } from './member-spans.js';
export {
  type HistoryQuery,
  memberHistory,
  membersAt,
  serviceHistory,
  servicesHistory,
  type StoredHistory,
} from './reports.js';
