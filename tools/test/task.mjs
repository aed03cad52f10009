/** `node tools/test/task.mjs FOLDER TIER`: Nx's targets for tests. Runs one tier of one project. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { jestCommand, NX_RESULTS, workers } from './jest.mjs';
import { INTEGRATION_TESTS, root, specsIn } from './specs.mjs';

const [folder, tier] = process.argv.slice(2);
const files = specsIn(folder).flatMap((spec) => (spec.tier === tier ? [spec.file] : []));
if (files.length > 0) {
  const count = tier === 'e2e' && folder === INTEGRATION_TESTS ? 1 : workers(tier);
  const { args, env } = jestCommand(join(NX_RESULTS, folder, tier), files, { workers: count });
  const jest = spawnSync(process.execPath, args, { cwd: root, env: { ...process.env, ...env }, stdio: 'inherit' });
  process.exitCode = jest.status ?? 1;
}
