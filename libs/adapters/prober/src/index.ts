export { addressProber } from './address-prober.js';
export { checkEntry } from './check-entry.js';
export { readProbeAnswer } from './probe-answer.js';
export { type ProbeFinding } from './probe-finding.js';
export { probe } from './probe.js';
export { Reach } from './reach.js';
export type { CheckTarget } from './check-run.js';
export { runCheck } from './run-check.js';
