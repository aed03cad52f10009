/**
 * Repeats the limits of the heartbeat format. A core takes only types from the contracts, so each limit is typed by its
 * original, and the compiler refuses a value that differs.
 */
import type * as Contracts from '@muster/contracts';

export const TRAFFIC_WINDOW_MS: typeof Contracts.TRAFFIC_WINDOW_MS = 10_000;
export const BUCKETS: typeof Contracts.BUCKETS = { firstMs: 0.25, perDoubling: 2, count: 48 };
export const DESTINATION: typeof Contracts.DESTINATION = 'msg-dest';
export const DIGEST_LENGTH: typeof Contracts.DIGEST_LENGTH = 6;
export const CALL_TARGETS_MAX: typeof Contracts.CALL_TARGETS_MAX = 32;
export const DETAILED_TARGETS_MAX: typeof Contracts.DETAILED_TARGETS_MAX = 4;
export const ERROR_COUNTS_MAX: typeof Contracts.ERROR_COUNTS_MAX = 16;
export const ERROR_KINDS_MAX: typeof Contracts.ERROR_KINDS_MAX = 4;
export const FAILING_ROUTES_MAX: typeof Contracts.FAILING_ROUTES_MAX = 8;
export const FLOW_INPUTS_MAX: typeof Contracts.FLOW_INPUTS_MAX = 24;
export const FLOW_OUTPUTS_MAX: typeof Contracts.FLOW_OUTPUTS_MAX = 32;
export const HISTOGRAMS_MAX: typeof Contracts.HISTOGRAMS_MAX = 32;
export const HURT_CLIENTS_MAX: typeof Contracts.HURT_CLIENTS_MAX = 8;
export const OPERATIONS_MAX: typeof Contracts.OPERATIONS_MAX = 9;
export const ROUTE_LENGTH_MAX: typeof Contracts.ROUTE_LENGTH_MAX = 200;
export const TOPIC_LENGTH_MAX: typeof Contracts.TOPIC_LENGTH_MAX = 249;
export const TROUBLED_OPERATIONS_MAX: typeof Contracts.TROUBLED_OPERATIONS_MAX = 5;
export const USES_MAX: typeof Contracts.USES_MAX = 8;
