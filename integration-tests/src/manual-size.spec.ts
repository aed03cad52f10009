/** The manual stays short: whoever adds a page removes what it repeats. */
import { globSync, readFileSync } from 'node:fs';
import { repositoryFile } from './repository.js';

const WORDS_MAX = 105_000;
/** These folders hold what is installed, built or reported, and are not in the repository. */
const NOT_OURS = ['**/node_modules', '**/dist', 'reports', 'integration-tests/reports'];

const countWords = (page: string): number => readFileSync(repositoryFile(page), 'utf8').match(/\S+/g)?.length ?? 0;

test('all Markdown together has fewer than 105,000 words, counted as by `wc -w`', () => {
  const pages = globSync('**/*.md', { cwd: repositoryFile('.'), exclude: NOT_OURS });

  expect(pages).toContain('docs/README.md');
  expect(pages.reduce((sum, page) => sum + countWords(page), 0)).toBeLessThan(WORDS_MAX);
});
