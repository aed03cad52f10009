/** Commands that people copy from our texts. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const TEXTS = /\.(md|ts|mjs|cjs|sh|yml|yaml|json|html)$|Dockerfile$/;
const SKIPPED = new Set(['node_modules', 'dist', 'testdata', '.git', '.nx', '.muster', 'package-lock.json']);
/** Files that mention the unsafe command only to warn against it. */
const WARNINGS = [
  'apps/cli/README.md',
  'apps/cli/src/terminal/terminal.ts',
  'apps/cli/test/hints.spec.ts',
  'integration-tests/src/packages.long.spec.ts',
];

function textsIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    if (SKIPPED.has(entry.name)) return [];
    const path = join(folder, entry.name);
    return entry.isDirectory() ? textsIn(path) : TEXTS.test(entry.name) ? [path] : [];
  });
}

test('no text sends anybody to `npx muster`, which is a package of somebody else outside of a checkout', () => {
  const texts = textsIn('.');
  expect(texts.length).toBeGreaterThan(500);
  // With --no-install it takes what is installed there, or nothing.
  const misleading = texts.filter((path) =>
    /\b(npx|npm exec|bunx|pnpx|dlx)( (?!--no-install)--?\S+)* muster\b/.test(read(path)),
  );
  expect(misleading.toSorted()).toEqual(WARNINGS.toSorted());
});

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
