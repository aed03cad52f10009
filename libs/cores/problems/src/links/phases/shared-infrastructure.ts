/**
 * Phase 4 explains symptoms of several services or targets by one thing that they share: DNS, an egress proxy, a host,
 * a zone or a health check.
 *
 * This phase runs before slowdowns and called targets, because those phases would blame each target separately and so
 * turn one fault into many problems.
 */
import { explainBySharedCheck, explainBySharedPlace } from '../by-place.js';
import { explainBySharedStep } from '../by-step.js';
import type { Phase } from '../graph.js';

export const SHARED_INFRASTRUCTURE: Phase = [
  // DNS and proxies are tried first, so that calls which fail at those steps do not count against the caller's host.
  explainBySharedStep,
  // A host or zone is tried before a check, so that members which fail a check only in one place point to that place.
  explainBySharedPlace,
  explainBySharedCheck,
];
