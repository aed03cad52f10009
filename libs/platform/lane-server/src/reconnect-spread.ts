/** The period over which agents spread their reconnects, so that they do not flood a restarted server. Pure. */

/** This many connections fit into the accept backlog at once. */
const AT_ONCE_MAX = 500;
const MS_PER_LANE = 2;

/** The field of a `heard` message, for a server with this many lanes. */
export const reconnectSpread = (laneCount: number): { readonly reconnectSpreadMs?: number } =>
  laneCount > AT_ONCE_MAX ? { reconnectSpreadMs: (laneCount - AT_ONCE_MAX) * MS_PER_LANE } : {};
