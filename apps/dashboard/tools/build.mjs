/**
 * Builds the page into dist/web: minified files with their digest in the name, each also compressed. Fails when the
 * gzipped size of the first load exceeds the budget.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import { build, minify, transformWithOxc } from 'vite';
import { help, isOfHelp } from './help.mjs';
import { BASE, projectFolder, viteOptions } from './vite-options.mjs';

/** Limit for all files of the first load together, gzipped. Bytes. */
const BUDGET_BYTES = 200 * 1000;
const COMPRESSIBLE = /\.(?:js|css|html|svg)$/;

/** Blocks rendering until the script has run, to avoid a flash of the wrong theme and layout shifts. */
const paintsOnce = {
  name: 'paints-once',
  transformIndexHtml: {
    order: 'post',
    handler: (html) => html.replace('<script type="module"', '<script type="module" blocking="render"'),
  },
};

/** The reload script is built outside the bundle, and loads before any file that might be missing. */
const again = { src: '' };
const loadsAgain = {
  name: 'loads-again',
  async buildStart() {
    const file = join(projectFolder, 'src', 'again.ts');
    const { code } = await minify(file, (await transformWithOxc(readFileSync(file, 'utf8'), file)).code);
    const digest = createHash('sha256').update(code).digest('base64url').slice(0, 8);
    const fileName = `assets/again-${digest}.js`;
    this.emitFile({ type: 'asset', fileName, source: code });
    again.src = `${BASE}${fileName}`;
  },
  transformIndexHtml: { order: 'post', handler: () => [{ tag: 'script', attrs: again, injectTo: 'head-prepend' }] },
};

const { output } = await build({ ...viteOptions, logLevel: 'warn', plugins: [paintsOnce, loadsAgain, help] });

const folder = join(projectFolder, 'dist', 'web');
const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => COMPRESSIBLE.test(name));
// Compress index.html last: a running gateway takes its compressed form as the sign of a finished build.
const files = [...names.filter((name) => name !== 'index.html'), 'index.html'];
const sizes = files.map((name) => {
  const bytes = readFileSync(join(folder, name));
  const gzipped = gzipSync(bytes, { level: 9 });
  writeFileSync(join(folder, `${name}.gz`), gzipped);
  writeFileSync(
    join(folder, `${name}.br`),
    brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length } }),
  );
  return { name, bytes: gzipped.length };
});

/** A chunk and all that it imports statically. */
const withImports = (chunk) => [
  chunk,
  ...output.filter(({ fileName }) => chunk.imports.includes(fileName)).flatMap(withImports),
];
const first = output.filter(({ isEntry }) => isEntry).flatMap(withImports);
const onDemand = output
  .filter((file) => (file.type === 'chunk' ? !first.includes(file) : isOfHelp(file.fileName)))
  .map(({ fileName }) => join(fileName));
const total = sizes.filter(({ name }) => !onDemand.includes(name)).reduce((sum, { bytes }) => sum + bytes, 0);
const inKb = (bytes) => `${(bytes / 1024).toFixed(1)} KB`;
console.log(`${inKb(total)} gzipped, of ${inKb(BUDGET_BYTES)}`);
if (total > BUDGET_BYTES) {
  console.error(`the page is too large: ${inKb(total)} gzipped, and ${inKb(BUDGET_BYTES)} are allowed`);
  for (const { name, bytes } of sizes.toSorted((a, b) => b.bytes - a.bytes)) console.error(`  ${name} ${inKb(bytes)}`);
  process.exitCode = 1;
}
