/** What `npm run boundaries` refuses in the diagnosis: see tools/boundaries. */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { repositoryFile } from './repository.js';

const ts = createRequire(import.meta.url)('typescript') as typeof import('typescript');
const tool = async <T>(name: string): Promise<T> =>
  (await import(pathToFileURL(repositoryFile(`tools/boundaries/${name}.mjs`)).href)) as T;
const { diagnosisFaultsIn, textExportsOf } = await tool<{
  diagnosisFaultsIn: (where: string, source: object, reportTexts: string[]) => { line: number; text: string }[];
  textExportsOf: (index: object) => string[];
}>('diagnosis');

const { findUnreadable } = await tool<{
  findUnreadable: (where: string, source: object, isTest: boolean) => { line: number; text: string }[];
}>('readability');

const { sentenceReadsIn } = await tool<{
  sentenceReadsIn: (where: string, source: object) => { line: number; text: string }[];
}>('sentences');

const parsed = (code: string): object => ts.createSourceFile('file.ts', code, ts.ScriptTarget.Latest, true);
const REPORT_TEXTS = textExportsOf(
  parsed("export { formatLastWords } from './processes/last-words.js'; export { sumOf } from './failing.js';"),
);
const faultsIn = (file: string, code: string): object[] =>
  diagnosisFaultsIn(`libs/cores/problems/src/${file}`, parsed(`// The code is in line 2.\n${code}`), REPORT_TEXTS);

test.each([
  ['symptoms/a.ts', "import type { Link } from '../links/graph.js';", 'the order is'],
  ['text/a.ts', "export { review } from '../state/review.js';", 'the order is'],
  ['input/prose.ts', "import { step } from '../index.js';", 'the order is'],
  ['state/a.ts', "import { wordCause } from '../text/table.js';", 'read the verdict'],
  ['silences/a.ts', "import type { Words } from '../text/words.js';", 'read the verdict'],
  ['links/a.ts', "const text = 'It does not answer';", 'sentences are built'],
  ['state/a.ts', 'const text = `${name} fails`;', 'sentences are built'],
  ['step/a.ts', "import { formatCount as count } from '@muster/explain';", "'formatCount'"],
  ['links/a.ts', "import { formatLastWords, sumOf } from '@muster/reports';", "'formatLastWords'"],
  ['links/a.ts', "import { headlineOf } from '@muster/report-texts';", "'headlineOf'"],
  ['links/a.ts', "import * as reports from '@muster/reports';", "'*'"],
  ['links/a.ts', 'member?.reason.includes(name);', "read 'reason'"],
  ['incidents/a.ts', "one['title'] === other;", "read 'title'"],
  ['severity/a.ts', 'const of = ({ error: text }) => text;', "read 'error'"],
  ['input/prose.ts', 'parseMention(member.reason);', 'read its facts'],
  ['input/prose.ts', 'parseMention(failing?.detail);', 'read its facts'],
  ['text/a.ts', "const severity = 'critical';", 'chooses a severity'],
  ['state/a.ts', 'severity === `warning`;', 'chooses a severity'],
  ['severity/harm.ts', "const severity = 'warning';", 'chooses a severity'],
])('%s must not hold: %s', (file, code, text) => {
  expect(faultsIn(file, code)).toEqual([{ line: 2, text: expect.stringContaining(text) }]);
});

test.each([
  ['links/a.ts', "import { only } from '../symptoms/symptom.js'; import { a } from './b.js';"],
  ['state/a.ts', "import { OVER } from '../text/timeline.js'; finding.title;"],
  ['links/a.ts', "import { isServing, type State } from '@muster/explain';"],
  ['links/a.ts', 'const id = `service/${name} ${route}`;'],
  ['links/a.ts', 'one.error !== undefined && !one.lastWords && lossOf(one);'],
  ['input/prose.ts', "exit.error.includes('ECONNREFUSED') || facts.detail;"],
  ['text/a.ts', 'const text = `${member.reason} is why`;'],
  ['notify/a.ts', "severity === 'critical' ? 'It is bad' : '';"],
  ['severity/severity.ts', "const severity = 'critical';"],
])('%s may hold: %s', (file, code) => {
  expect(faultsIn(file, code)).toEqual([]);
});

describe('a sentence of ours', () => {
  const findIn = (where: string, code: string): string[] =>
    sentenceReadsIn(where, parsed(code)).map(({ text }) => text);

  test.each([
    ['libs/cores/problems/src/input/prose.ts', "reason.startsWith('beats again');"],
    ['libs/cores/explain/src/a.ts', "plain(member.failing?.detail).split(': ');"],
    ['apps/dashboard/src/a.ts', '/ is blocked on /.test(problem.title);'],
    ['apps/cli/src/a.ts', "event.data.update === 'DOWN for long';"],
  ])('must not be parsed in %s: %s', (where, code) => {
    expect(findIn(where, code)).toEqual([expect.stringContaining('give the fact a field')]);
  });

  test.each([
    ['libs/cores/upgrade/src/a.ts', "reason.startsWith('beats again');"],
    ['apps/cli/src/a.ts', "reason === '' || reasonFacts.kind === 'left' || /ECONN/.test(exit.error);"],
  ])('is not parsed, or is a released one, in %s: %s', (where, code) => {
    expect(findIn(where, code)).toEqual([]);
  });
});

describe('in a new folder', () => {
  const findIn = (code: string): string[] =>
    findUnreadable('libs/cores/new/src/a.ts', parsed(code), false).map(({ text }) => text);
  const withCases = (ending: string): string =>
    `function f(kind) { switch (kind) { ${Array.from({ length: 20 }, (_, n) => `case ${n}: return;`).join(' ')} ${ending} } }`;

  test.each(['(one) => 1', '([one]) => 1', '({ a: one }) => 1'])('the parameter in %s is refused', (code) => {
    expect(findIn(code)).toEqual([expect.stringContaining("name the parameter 'one'")]);
  });

  test('a complexity of 20 is allowed, and one of 21 is not', () => {
    expect(findIn(`(a) => a${' && a'.repeat(19)}`)).toEqual([]);
    expect(findIn(`(a) => a${' && a'.repeat(20)}`)).toEqual([expect.stringContaining('a complexity of 21')]);
  });

  test('an exhaustive switch counts once, and a switch with a default counts each case', () => {
    expect(findIn(withCases(''))).toEqual([]);
    expect(findIn(withCases('default: return;'))).toHaveLength(1);
  });
});
