/**
 * Settings for transactions on the log tables. Their statistics mislead the planner: `log_recent` is emptied all the
 * time, and the embedded database has none. Every statement has an index, and is too short to gain from JIT or workers.
 * Bitmap scans fetch pages ahead, unless the server has another value than the old default of 1, or cannot prefetch.
 */
export const BY_INDEX = `SET LOCAL enable_seqscan = off; SET LOCAL jit = off; SET LOCAL max_parallel_workers_per_gather = 0;
  SET LOCAL work_mem = '16MB';
  SELECT set_config('effective_io_concurrency', '32', true) WHERE current_setting('effective_io_concurrency') = '1'`;
