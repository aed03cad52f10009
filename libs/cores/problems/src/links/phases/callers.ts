/**
 * Phase 3 explains waits and timeouts by the process that waits. A refusal is evidence about a server, but a wait is
 * not: the caller's thread pool, its time limit, the number of its calls or its new release may be the reason.
 *
 * This phase runs before DNS, a host or a called target is blamed, because those phases take every remaining call that
 * waits. It needs no rule for a blocked event loop, because the agent counts such timeouts against the process itself.
 */
import { explainByCaller } from '../by-caller.js';
import { explainByThreadPool } from '../by-thread-pool.js';
import type { Phase } from '../graph.js';

export const CALLERS: Phase = [
  // The thread pool is tried first, because its wait is measured, while the other reasons are inferred from figures.
  explainByThreadPool,
  explainByCaller,
];
