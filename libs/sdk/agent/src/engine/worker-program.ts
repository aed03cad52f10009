/**
 * What the worker thread runs: a file beside this one. Packages embed its source text here instead, because a user's
 * bundler would leave the file behind.
 *
 * A worker runs compiled JavaScript, because it does not pass through what jest or a loader makes of TypeScript. From
 * the sources the file is taken from the last build (`npm test` builds first).
 */
export const RUNS_FROM_SOURCE = import.meta.url.endsWith('.ts');

export const WORKER_PROGRAM: URL | string = new URL(
  RUNS_FROM_SOURCE ? '../../dist/engine/worker-entry.js' : './worker-entry.js',
  import.meta.url,
);
export const IS_PROGRAM_TEXT: boolean = false;
