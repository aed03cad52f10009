/**
 * Seeds that once broke an invariant. A seed fixes settings and fault rates; the exact run changes with the simulated
 * code.
 */
import type { RaftRun } from './simulate-raft.js';

export const RAFT_CORPUS: readonly (RaftRun & { readonly why: string })[] = [
  {
    seed: 268,
    minutes: 2,
    why: 'a leader of two removed itself and crashed: its log was too long for the other to be elected, and it did not stand',
  },
];
