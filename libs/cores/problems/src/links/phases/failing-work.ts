/**
 * Phase 2 explains failing requests, missing traffic and stuck consumer groups. Most of its links lead from failing
 * work to the call or Kafka topic on which the work fails.
 *
 * This phase runs before shared infrastructure is blamed, because the later phases need these links to know which
 * calls do harm, and which failing work is still unexplained.
 */
import { explainByCalls } from '../by-calls.js';
import { explainLosses } from '../by-losses.js';
import { explainUnreadDestinations } from '../by-subscriptions.js';
import { explainMissingReplies, explainStuckGroups, explainUnfedGroups } from '../by-topics.js';
import type { Phase } from '../graph.js';

export const FAILING_WORK: Phase = [
  // Gradual failures come first, because the last seconds hold too few of their calls to show the cause.
  explainLosses('failed'),
  explainByCalls,
  // Dead letters and dry topics must come after caught errors, because they use the links of those errors.
  explainLosses('rejected', 'absent', 'caught', 'dead-letters', 'dry'),
  explainUnreadDestinations,
  explainMissingReplies,
  // Stuck groups must come after `explainByCalls`, because they use its links from message handlers to calls.
  explainStuckGroups,
  explainUnfedGroups,
];
