/** How jest is called, and where it leaves its results. */
import { join } from 'node:path';
import { root } from './specs.mjs';

export const RESULTS = join(root, '.nx', 'test-results');

/** Each spec loads its modules anew. With a larger young generation most of that garbage is never copied. */
const NODE_FLAGS = ['--experimental-vm-modules', '--disable-warning=ExperimentalWarning', '--max-semi-space-size=64'];

/** A worker keeps the modules of every file that it ran, so it is replaced above this size. */
const WORKER_MEMORY_MAX = '600MB';

/**
 * @param {string} name of the result file below `RESULTS`
 * @param {string[]} files
 * @param {{ workers: number, title?: string }} options `title` runs only the tests that match it.
 * @returns {import('./run.mjs').Command}
 */
export function jestCommand(name, files, { workers, title }) {
  return {
    args: [
      ...NODE_FLAGS,
      join(root, 'node_modules', 'jest', 'bin', 'jest.js'),
      `--maxWorkers=${workers}`,
      '--reporters=default',
      `--reporters=${join(root, 'tools', 'test', 'reporter.mjs')}`,
      ...(title === undefined ? [] : [`--testNamePattern=${title}`]),
      ...(workers > 1 && files.length > 1 ? [`--workerIdleMemoryLimit=${WORKER_MEMORY_MAX}`] : []),
      `--filter=${join(root, 'tools', 'test', 'filter.cjs')}`,
    ],
    env: { MUSTER_TEST_FILES: JSON.stringify(files), MUSTER_TEST_RESULT: join(RESULTS, `${name}.json`) },
  };
}
