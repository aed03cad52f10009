/** Splits the history of a backup into requests within a consumer's limits. A consumer merges what it is sent. Pure. */

const SNAPSHOTS_MAX = 2000;

export function historyPieces(history: object): object[] {
  const { snapshots } = history as { readonly snapshots?: unknown };
  if (!Array.isArray(snapshots) || snapshots.length <= SNAPSHOTS_MAX) return [history];
  // The terms come last, as within one request: they confirm the snapshots.
  return Array.from({ length: Math.ceil(snapshots.length / SNAPSHOTS_MAX) }, (_, at) => ({
    ...history,
    ...((at + 1) * SNAPSHOTS_MAX < snapshots.length && { terms: [] }),
    snapshots: snapshots.slice(at * SNAPSHOTS_MAX, (at + 1) * SNAPSHOTS_MAX),
  }));
}
