/**
 * Phase 6 explains failing calls by their target. A call is linked to the trouble of the called service, or of whatever
 * stands behind a proxy or a pooler. If no such trouble is seen, the target itself is blamed.
 *
 * This phase runs before a service is blamed for its own fault, because a service whose failures lead to a broken
 * target is only affected.
 */
import { explainByCallee, explainByCallers } from '../by-callee.js';
import { explainByDependency } from '../by-dependency.js';
import { explainByExternalHosts } from '../by-external-hosts.js';
import { explainByPooler } from '../by-pooler.js';
import { explainByUpstream } from '../by-upstream.js';
import type { Phase } from '../graph.js';

export const CALLED_TARGETS: Phase = [
  explainByCallee,
  explainByUpstream,
  explainByPooler,
  // The callers' reports alone are used only after `explainByCallee` has found no trouble in the called service.
  explainByCallers,
  explainByExternalHosts,
  // Dependencies come last in this phase, because `explainByDependency` takes every remaining
  // failing call to a dependency.
  explainByDependency,
];
