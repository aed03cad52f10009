import { z } from 'zod';
import { loadConfig } from './load-config.js';
import { sections } from './sections.js';
import { readYaml } from './yaml-document.js';

const CLEAN = `# routes
routes:
  - prefix: /a # first
    hosts: [a.example, b.example]
    headers: { x-a: 1, x-b: 'two' }
log:
  level: info
`;

function valueOf(text: string): unknown {
  const read = readYaml(text);
  return read.kind === 'read' ? read.value : read.problems;
}

test('a no-break space in the place of any blank, or of all, gives the same value', () => {
  const texts = [...CLEAN.matchAll(/ /g)].map(({ index }) => `${CLEAN.slice(0, index)}\u00A0${CLEAN.slice(index + 1)}`);
  for (const text of [...texts, CLEAN.replaceAll(' ', '\u00A0'), CLEAN.replaceAll('\n', '\u00A0\n')])
    expect(valueOf(text)).toEqual(valueOf(CLEAN));
});

test.each(['\uFEFF', '\u200B'])('%j at the start or the end of lines gives the same value', (character) => {
  for (const place of [/^/gm, /$/gm]) expect(valueOf(CLEAN.replaceAll(place, character))).toEqual(valueOf(CLEAN));
});

test('what may be meant stays: inside a value, between quotes, and in the secret of the cluster', () => {
  expect(valueOf("a: 5\u00A0kg\nb: '\u00A0b,\u00A0'\nsecret: c\u00A0")).toEqual({
    a: '5\u00A0kg',
    b: '\u00A0b,\u00A0',
    secret: 'c\u00A0',
  });
});

test.each([
  ['log:\n  le\uFEFFvel: info', 'line 2: a name contains <byte order mark>'],
  ['log:\n  level: in\u00A0fo', '"in<no-break space>fo"'],
  ['access:\n  token: 0123456789\u00A0abcdef', 'is a secret with <no-break space> from the file'],
])('elsewhere the message names the character: %j', (text, message) => {
  const schema = z.strictObject({ log: sections.log, access: sections.access });
  expect(() => loadConfig(schema, { env: { MUSTER_CONFIG: 'muster.yaml' }, readFile: () => text })).toThrow(message);
});
