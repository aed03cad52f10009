/** Checks that docs/reference/errors.md lists exactly the error codes that can reach a user. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '..');
/** Where codes originate: error constructors, response bodies, tables by status. */
const MADE = [
  /new (?:App|Bus|Cli)Error\(\s*'([A-Z][A-Z0-9_]+)'/g,
  /\bfault\(\s*'([A-Z][A-Z0-9_]+)'/g,
  /\bcode(?::| =| \?\?) *'([A-Z][A-Z0-9_]+)'/g,
  /\b[45]\d\d: '([A-Z][A-Z0-9_]+)'/g,
];
const BUS_CODES = /export type BusErrorCode = ([^;]+);/;
/** System and library codes, which Muster only reads. */
const FOREIGN = /^E[A-Z]+$|^EAI_|^ERR_|^UND_ERR|^FST_|^SQLITE_|^(?:CLUSTERDOWN|READONLY)$/;
/** This file only gives the names that Kafka's protocol has for its own error numbers. */
const KAFKA_CODES = join(root, 'libs', 'sdk', 'agent', 'src', 'observe', 'kafka-refusals.ts');

function sources(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory())
      return ['dist', 'node_modules', 'testdata', 'testing', 'test'].includes(entry.name) ? [] : sources(path);
    return entry.name.endsWith('.ts') && !entry.name.endsWith('.spec.ts') ? [path] : [];
  });
}

/** Map of code -> the file that makes it. */
function codesMade() {
  const made = new Map();
  for (const path of ['apps', 'libs'].flatMap((folder) => sources(join(root, folder)))) {
    if (path === KAFKA_CODES) continue;
    const text = readFileSync(path, 'utf8');
    const found = MADE.flatMap((pattern) => [...text.matchAll(pattern)].map((match) => match[1]));
    const union = BUS_CODES.exec(text)?.[1] ?? '';
    found.push(...[...union.matchAll(/'([A-Z_]+)'/g)].map((match) => match[1]));
    for (const code of found) if (!FOREIGN.test(code) && !made.has(code)) made.set(code, path.slice(root.length + 1));
  }
  return made;
}

const made = codesMade();
const explained = [
  ...readFileSync(join(root, 'docs', 'reference', 'errors.md'), 'utf8').matchAll(/^\| `([A-Z][A-Z0-9_]+)` \|/gm),
].map((match) => match[1]);
const problems = [
  ...[...made]
    .filter(([code]) => !explained.includes(code))
    .map(([code, path]) => `${code} of ${path} is not explained in docs/reference/errors.md`),
  ...explained
    .filter((code) => !made.has(code))
    .map((code) => `${code} is explained in docs/reference/errors.md, and nothing makes it`),
  ...explained
    .filter((code, index) => explained.indexOf(code) !== index)
    .map((code) => `${code} is explained twice in docs/reference/errors.md`),
];
if (made.size < 10) problems.push(`only ${made.size} codes were found in the source: this check is broken`);
if (problems.length > 0) {
  console.error(problems.join('\n'));
  process.exit(1);
}
console.log(`docs/reference/errors.md explains all ${made.size} codes`);
