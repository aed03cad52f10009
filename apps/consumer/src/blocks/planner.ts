/**
 * Settings for transactions on the log tables. Their statistics mislead the planner: `log_recent` is emptied all the
 * time, and the embedded database has none. Every statement has an index, and is too short to gain from JIT or workers.
 */
export const BY_INDEX = `SET LOCAL enable_seqscan = off; SET LOCAL jit = off; SET LOCAL max_parallel_workers_per_gather = 0;
  SET LOCAL work_mem = '16MB'`;
