import { readFileSync, writeFileSync } from 'node:fs';
import { INTEGRATIONS } from './list.js';

const MANUAL = new URL('../../../../../docs/reference/hooks.md', import.meta.url);
const TABLE = /^\| library \| major versions \|\n(?:\|.*\n)+/m;

test('the manual lists the versions of every integration (MUSTER_WRITE_DOCS=1 writes them)', () => {
  const rows = INTEGRATIONS.map(({ module, majors }) => `| \`${module}\` | ${[...new Set(majors)].join(' to ')} |\n`);
  const table = `| library | major versions |\n|---|---|\n${rows.join('')}`;
  if (process.env['MUSTER_WRITE_DOCS']) writeFileSync(MANUAL, readFileSync(MANUAL, 'utf8').replace(TABLE, table));
  expect(TABLE.exec(readFileSync(MANUAL, 'utf8'))?.[0]).toBe(table);
});
