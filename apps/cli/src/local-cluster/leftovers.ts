/**
 * Cleans up after a `muster up` that was itself killed. Its children notice and stop by themselves; this waits for
 * them, and kills those that do not come to an end.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { FINISHING_MS_MAX, isFinishingRequests } from './finishing.js';
import { isSameProcess, killExactly, type ProcessIdentity } from './process-identity.js';
import type { ClusterState } from './state-file.js';

/** A little longer than parent-guard gives a child. Milliseconds. */
const TIMEOUT_MS = 14_000;
const POLL_EVERY_MS = 100;

const identitiesOf = (state: ClusterState): ProcessIdentity[] =>
  state.processes.flatMap(({ pid, startToken }) => (pid === null || startToken === null ? [] : [{ pid, startToken }]));

/** Processes of that cluster which are still there. */
export const leftovers = (state: ClusterState): ProcessIdentity[] => identitiesOf(state).filter(isSameProcess);

/** Resolves once no gateway of a stopping cluster waits for its last requests. */
export async function untilFinished(state: ClusterState): Promise<void> {
  const gateways = { ...state, processes: state.processes.filter(({ role }) => role === 'gateway') };
  await waitFor(gateways, TIMEOUT_MS);
  const finishing = await Promise.all(gateways.processes.map(isFinishingRequests));
  await waitFor({ ...state, processes: gateways.processes.filter((_, at) => finishing[at]) }, FINISHING_MS_MAX);
}

async function waitFor(state: ClusterState, timeoutMs: number): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  while (leftovers(state).length > 0 && performance.now() < deadlineMs) await pause(POLL_EVERY_MS);
}

/** Resolves when all are gone, with the number that had to be killed. */
export async function untilGone(state: ClusterState, timeoutMs = TIMEOUT_MS): Promise<number> {
  await waitFor(state, timeoutMs);
  return leftovers(state).filter(killExactly).length;
}
