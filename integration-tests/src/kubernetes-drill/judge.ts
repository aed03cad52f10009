/** Decides whether a drill has passed. Pure. */
import type { Seen } from './witness.js';

/** A change of a member's state. */
export interface Change {
  readonly nodeId: string;
  readonly service: string;
  readonly to: string;
}

/** What a drill really did, and Muster may therefore say. */
export interface Harm {
  /** Members whose process it ended without an orderly leave. */
  readonly crashed?: readonly string[];
  /** Keys of problems that it caused. */
  readonly problems?: readonly string[];
}

export interface Observed {
  readonly before: Seen;
  readonly after: Seen;
  readonly changes: readonly Change[];
}

/** One line for each broken promise. */
export function faultsOf({ before, after, changes }: Observed, { crashed = [], problems = [] }: Harm): string[] {
  const failed = after.failed - before.failed;
  const notifications = after.notifications.slice(before.notifications.length);
  return [
    ...(after.requests > before.requests ? [] : ['no requests were counted: the load has stopped or restarted']),
    ...(failed > 0 ? [`${failed} requests failed: ${after.failures.slice(-failed).join('; ')}`] : []),
    ...changes
      .filter(({ nodeId, to }) => to === 'DOWN' && !crashed.includes(nodeId))
      .map(({ nodeId }) => `false verdict: ${nodeId} was declared DOWN`),
    ...notifications
      .filter(({ change, key }) => change !== 'closed' && !problems.includes(key))
      .map(({ key, title }) => `false alarm: ${title} (${key})`),
  ];
}

/** The coordinators that had stopped for their upgrade when the first new gateway joined. */
export function coordinatorsBeforeGateways(changes: readonly Change[]): string[] {
  const first = changes.findIndex(({ service, to }) => service === 'gateway' && to === 'JOINING');
  const stopped = changes
    .slice(0, Math.max(first, 0))
    .filter(({ service, to }) => service === 'coordinator' && (to === 'LEAVING' || to === 'LEFT'));
  return [...new Set(stopped.map(({ nodeId }) => nodeId))].toSorted();
}
