/** Decides whether a drill has passed. Pure. */
import type { NotifiedProblem, Seen } from './witness.js';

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
  /** Exactly one message is due, apart from its closing, and it has all these words. */
  readonly message?: readonly string[];
  readonly failsRequests?: boolean;
}

export interface Observed {
  readonly before: Seen;
  readonly after: Seen;
  readonly changes: readonly Change[];
}

/** One line for each broken promise. */
export function faultsOf(
  { before, after, changes }: Observed,
  { crashed = [], problems = [], message, failsRequests }: Harm,
): string[] {
  const failed = after.failed - before.failed;
  const notifications = after.notifications.slice(before.notifications.length);
  return [
    ...(after.requests > before.requests ? [] : ['no requests were counted: the load has stopped or restarted']),
    ...(failed > 0 && !failsRequests ? [`${failed} requests failed: ${after.failures.slice(-failed).join('; ')}`] : []),
    ...changes
      .filter(({ nodeId, to }) => to === 'DOWN' && !crashed.includes(nodeId))
      .map(({ nodeId }) => `false verdict: ${nodeId} was declared DOWN`),
    ...notifications
      .filter(({ change, key }) => change !== 'closed' && !problems.includes(key))
      .map(({ key, title }) => `false alarm: ${title} (${key})`),
    ...(message === undefined ? [] : faultsOfMessage(notifications, message)),
  ];
}

export const textOf = ({ title, reason = '', advice = '' }: NotifiedProblem): string => `${title}. ${reason} ${advice}`;

function faultsOfMessage(notifications: readonly NotifiedProblem[], words: readonly string[]): string[] {
  const texts = notifications.filter(({ change }) => change !== 'closed').map(textOf);
  if (texts.length !== 1) return [`${texts.length} messages were sent instead of one`];
  return words.filter((word) => !texts[0]?.includes(word)).map((word) => `the message does not say '${word}'`);
}

/** The coordinators that had stopped for their upgrade when the first new gateway joined. */
export function coordinatorsBeforeGateways(changes: readonly Change[]): string[] {
  const first = changes.findIndex(({ service, to }) => service === 'gateway' && to === 'JOINING');
  const stopped = changes
    .slice(0, Math.max(first, 0))
    .filter(({ service, to }) => service === 'coordinator' && (to === 'LEAVING' || to === 'LEFT'));
  return [...new Set(stopped.map(({ nodeId }) => nodeId))].toSorted();
}
