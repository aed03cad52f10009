/**
 * Phase 7 blames a service, group or job for the symptoms that no earlier phase has explained.
 *
 * This phase must be the last, because it gives a cause to whatever is left. An explainer for a more specific cause
 * belongs in an earlier phase, or just before `explainByOwnFault`.
 */
import { explainByOwnBus } from '../by-brokers.js';
import { explainByConsequence } from '../by-consequence.js';
import { explainLosses } from '../by-losses.js';
import type { Phase } from '../graph.js';
import { explainByCycle, explainByOwnFault } from '../own.js';

export const OWN_FAULTS: Phase = [
  explainByOwnBus,
  // Symptoms that are side effects of other symptoms are linked first, so that one fault
  // does not become several causes.
  explainByConsequence,
  // Any other trouble may explain an unused route, so all that trouble must have its links by now.
  explainLosses('unused'),
  explainByOwnFault,
  // Cycles come last, because a cycle matters only for symptoms that still lead to no cause.
  explainByCycle,
];
