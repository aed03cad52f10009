/**
 * The record of spec files and static checks that have passed, so that `--rest` and a release need not run them again.
 *
 * Whatever runs loses its entry first, and gets a new one only by passing whole. An entry holds for one git tree, in
 * the checkout and with the Node that made it.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';

export class PassedTests {
  #root;
  #folder;
  #state;

  /** @param {string} root of the checkout */
  constructor(root) {
    this.#root = root;
    this.#folder = join(root, '.nx', 'passed');
    this.#state = stateOf(root);
  }

  /** @param {string} name the path of a spec, or the title of a check @returns {boolean} */
  has(name) {
    try {
      return readFileSync(this.#fileOf(name), 'utf8') === this.#state;
    } catch {
      // It has no entry.
      return false;
    }
  }

  /** @param {string[]} names */
  forget(names) {
    for (const name of names) rmSync(this.#fileOf(name), { force: true });
  }

  /** Does nothing if the checkout has uncommitted changes, or has changed since the run began. @param {string[]} names */
  remember(names) {
    if (this.#state === null || stateOf(this.#root) !== this.#state) return;
    mkdirSync(this.#folder, { recursive: true });
    for (const name of names) writeFileSync(this.#fileOf(name), this.#state);
  }

  /** A file for each entry, so that two runs in one checkout cannot undo each other's changes. */
  #fileOf(name) {
    return join(this.#folder, encodeURIComponent(name));
  }
}

/** Null where there is no git, or something differs from the last commit. @returns {string | null} */
function stateOf(root) {
  const git = (...args) => spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  const status = git('status', '--porcelain');
  if (status.status !== 0 || status.stdout !== '') return null;
  // A new clone at the same path has another inode or time of birth.
  const { ino, birthtimeMs } = statSync(join(root, '.git'));
  const checkout = [hostname(), realpathSync(root), ino, birthtimeMs];
  // The tree and not the commit, because a commit message cannot change a result.
  return JSON.stringify({ tree: git('rev-parse', 'HEAD^{tree}').stdout.trim(), checkout, node: process.version });
}
