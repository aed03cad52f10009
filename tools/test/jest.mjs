/** How jest is called, and where it leaves its results. */
import { availableParallelism, totalmem } from 'node:os';
import { join } from 'node:path';
import { root } from './specs.mjs';
import { workersOf } from './tiers.mjs';

/** Where Nx's targets leave their results: nx.json names it as their output. */
export const NX_RESULTS = join(root, '.nx', 'test-results');

/** How many files of a tier this machine runs at a time. @param {import('./tiers.mjs').Tier} tier @returns {number} */
export const workers = (tier) =>
  workersOf(tier, {
    cores: availableParallelism(),
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
  });

/** Each spec loads its modules anew. With a larger young generation most of that garbage is never copied. */
const NODE_FLAGS = ['--experimental-vm-modules', '--disable-warning=ExperimentalWarning', '--max-semi-space-size=64'];

/** A worker keeps the modules of every file that it ran, so it is replaced above this size. */
const WORKER_MEMORY_MAX = '600MB';

/**
 * @param {string} result the path of the result file, without `.json`
 * @param {string[]} files
 * @param {{ workers: number, title?: string, progress?: string }} options `title` runs only the tests that match it.
 *   With `progress`, jest prints only failures, and lines of progress with this label.
 * @returns {import('./run.mjs').Command}
 */
export function jestCommand(result, files, { workers: count, title, progress }) {
  return {
    args: [
      ...NODE_FLAGS,
      join(root, 'node_modules', 'jest', 'bin', 'jest.js'),
      `--maxWorkers=${count}`,
      ...(progress === undefined ? ['--reporters=default'] : []),
      `--reporters=${join(root, 'tools', 'test', 'reporter.mjs')}`,
      ...(title === undefined ? [] : [`--testNamePattern=${title}`]),
      ...(count > 1 && files.length > 1 ? [`--workerIdleMemoryLimit=${WORKER_MEMORY_MAX}`] : []),
      `--testSequencer=${join(root, 'tools', 'test', 'sequencer.mjs')}`,
      `--filter=${join(root, 'tools', 'test', 'filter.cjs')}`,
    ],
    env: {
      MUSTER_TEST_FILES: JSON.stringify(files),
      MUSTER_TEST_RESULT: `${result}.json`,
      MUSTER_TEST_PROGRESS: progress,
    },
  };
}
