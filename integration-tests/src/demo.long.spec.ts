/** The first command of the README. */
import { spawnSync } from 'node:child_process';
import { repositoryFile } from './repository.js';

const TEST_MS = 600_000;

test(
  'npm run demo breaks the shop, and prints one message that names the cause',
  () => {
    const run = spawnSync(process.execPath, [repositoryFile('tools/run.cjs'), '--demo'], {
      encoding: 'utf8',
      timeout: TEST_MS,
    });
    expect(run).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(
        /\nAffected: .*web.*\nWhat to do: .*\nDetails: .*cents.*\n.* Key: service\/catalog\n/,
      ),
    });
    expect(run.stdout.match(/What to do/g)).toHaveLength(1);
  },
  TEST_MS,
);
