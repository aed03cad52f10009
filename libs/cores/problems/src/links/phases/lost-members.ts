/**
 * Phase 1 explains members that have crashed, fail a health check, or are lost together with their zone.
 *
 * This phase runs early, because an error that names a server is direct evidence. All symptoms of the members
 * in a lost zone are also linked to that zone here, before the next phase could link those symptoms to single calls.
 */
import { explainByChecks, explainByLastWords } from '../by-names.js';
import { explainByZone } from '../by-zone.js';
import type { Phase } from '../graph.js';

export const LOST_MEMBERS: Phase = [
  explainByLastWords,
  explainByChecks,
  // The zone is tried last in this phase, so that a member whose own error names a server is not blamed on its zone.
  explainByZone,
];
