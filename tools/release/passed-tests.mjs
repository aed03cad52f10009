/**
 * Records the state of the checkout in which the tests passed, so that a release need not rerun them.
 *
 * The key is the git tree, not the commit, because a commit message cannot change a result.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const fileOf = (root) => join(root, '.nx', 'passed-tests.json');

/** The tree that the checkout is at; null where there is no git, or something differs from the last commit. */
export function committedTree(root) {
  const git = (...args) => spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  const status = git('status', '--porcelain');
  if (status.status !== 0 || status.stdout !== '') return null;
  return git('rev-parse', 'HEAD^{tree}').stdout.trim();
}

/** `kind` is the npm script, such as `test:long`, or the path of one long test. */
export function rememberPassed(root, kind, tree) {
  const file = fileOf(root);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ ...passed(root), [kind]: tree })}\n`);
}

export const hasPassed = (root, kind) => passed(root)[kind] === (committedTree(root) ?? '');

function passed(root) {
  try {
    return JSON.parse(readFileSync(fileOf(root), 'utf8'));
  } catch {
    // The file is missing or truncated: the tests run again.
    return {};
  }
}
