/**
 * Compares a build with what the manual of the last release shows. Fails when something is gone or has changed for
 * those who use it.
 *
 *   node tools/surface/main.mjs [FOLDER]           checks this checkout, or another built folder
 *   node tools/surface/main.mjs --write [FOLDER]   makes it the baseline, and ends all exceptions
 *
 * See README.md beside this file.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { compare } from './compare.mjs';
import { documentedPart } from './documented.mjs';
import { unexcused } from './exceptions.mjs';
import { readSurface } from './read.mjs';
import { fromLines, toLines } from './shapes.mjs';

const root = resolve(import.meta.dirname, '..', '..');
const baselineFile = join(import.meta.dirname, 'baseline.json');
const exceptionsFile = join(import.meta.dirname, 'exceptions.json');

/** One fact a line, so that a diff shows what changed. */
function write(surface) {
  const sections = Object.entries(surface).sort(([a], [b]) => (a < b ? -1 : 1));
  const text = sections.map(([section, names]) => {
    const lines = Object.entries(toLines(names)).map(
      ([key, fact]) => `    ${JSON.stringify(key)}: ${JSON.stringify(fact)}`,
    );
    return `  ${JSON.stringify(section)}: {\n${lines.join(',\n')}\n  }`;
  });
  return `{\n${text.join(',\n')}\n}\n`;
}

const parse = (text) =>
  Object.fromEntries(Object.entries(JSON.parse(text)).map(([section, lines]) => [section, fromLines(lines)]));

async function check(folder) {
  const { losses } = compare(parse(readFileSync(baselineFile, 'utf8')), parse(write(await readSurface(folder))));
  const problems = unexcused(losses, JSON.parse(readFileSync(exceptionsFile, 'utf8')));
  if (problems.length === 0) return console.log('nothing public is lost since the last release');
  console.error(`Lost since the last release:\n${problems.map((line) => `  - ${line}`).join('\n')}\n`);
  console.error('Programs written for it may break. What to do: tools/surface/README.md');
  process.exitCode = 1;
}

async function keep(folder) {
  writeFileSync(baselineFile, write(documentedPart(await readSurface(folder), folder)));
  writeFileSync(exceptionsFile, '[]\n');
  console.log('tools/surface/baseline.json is written');
}

function main() {
  const [first, second] = process.argv.slice(2);
  return first === '--write' ? keep(resolve(second ?? root)) : check(resolve(first ?? root));
}

await main().catch((error) => {
  console.error(`surface: ${error.message}`);
  process.exitCode = 2;
});
