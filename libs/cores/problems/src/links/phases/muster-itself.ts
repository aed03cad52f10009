/**
 * Phase 0 explains what Muster itself withholds, and all that follows from it.
 *
 * This phase runs first, because Muster knows its own doing for certain. Every later phase would blame the service that
 * gets no requests, or its callers.
 */
import { explainByExclusion, explainByRefusedJoins, explainByShedding } from '../by-muster.js';
import type { Phase } from '../graph.js';

export const MUSTER_ITSELF: Phase = [explainByExclusion, explainByRefusedJoins, explainByShedding];
