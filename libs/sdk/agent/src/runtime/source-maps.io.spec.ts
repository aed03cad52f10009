import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { originOf } from './frames.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-maps-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Line 2 comes from line 41. */
const MAP = JSON.stringify({ version: 3, sources: ['webpack:///./src/tax.ts'], names: [], mappings: ';AAwCA' });

test.each([
  ['mapped', MAP, 2, 'tax.ts:41'],
  ['unmapped', MAP, 3, 'unmapped.js:3'],
  ['damaged', MAP.slice(0, 30), 2, 'damaged.js:2'],
  ['huge', MAP.padEnd(3_000_000), 2, 'huge.js:2'],
])('the frame in %s.js', (name, map, line, expected) => {
  writeFileSync(join(folder, `${name}.js`), '');
  writeFileSync(join(folder, `${name}.js.map`), map);
  const stack = `Error: no tax\n    at rateOf (${join(folder, name)}.js:${line}:7)`;
  expect(originOf({ message: 'no tax', stack })).toBe(`rateOf (${expected})`);
});
