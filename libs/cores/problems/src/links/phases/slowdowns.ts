/**
 * Phase 5 explains slow work and lagging consumer groups by where the added time is spent.
 *
 * This phase runs before called targets are blamed, because an overloaded process makes its own calls time out. Those
 * timeouts must be linked to the slowdown first, or else a healthy server would be blamed for them.
 */
import type { AddedTimeExplainer } from '../by-added-time.js';
import type { Phase } from '../graph.js';

/**
 * This phase is built anew for each evaluation, because its explainer holds the verdicts of the previous evaluation.
 */
export const buildSlowdownsPhase = (addedTime: AddedTimeExplainer): Phase => [addedTime.explain];
