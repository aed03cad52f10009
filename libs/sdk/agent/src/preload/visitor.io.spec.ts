import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isVisitor } from './visitor.js';

type Row = readonly [pid: number, name: string, ppid: number, group: string];

const SERVER: Row = [1, 'node', 0, '/'];
const PAUSE: Row = [1, 'pause', 0, '/../pause'];

// The last row is the process that asks.
test.each<[string, boolean, Row[]]>([
  ['the program of a container', false, [SERVER]],
  [
    'the program below its shell',
    false,
    [
      [1, 'sh', 0, '/'],
      [7, 'node', 1, '/'],
    ],
  ],
  ['an exec probe', true, [SERVER, [40, 'node', 0, '/']]],
  ['an exec probe below its shell', true, [SERVER, [40, 'sh', 0, '/'], [41, 'node', 40, '/']]],
  ['the program in a shared namespace', false, [PAUSE, [7, 'envoy', 0, '/../proxy'], [13, 'node', 0, '/']]],
  ['the same below its shell', false, [PAUSE, [13, 'sh', 0, '/'], [14, 'node', 13, '/']]],
  ['an exec probe in a shared namespace', true, [PAUSE, [13, 'node', 0, '/'], [40, 'node', 0, '/']]],
])('%s is a visitor: %s', (_, expected, rows) => {
  const proc = mkdtempSync(join(tmpdir(), 'proc-'));
  for (const [pid, name, ppid, group] of rows) {
    mkdirSync(join(proc, String(pid)));
    writeFileSync(join(proc, String(pid), 'stat'), `${pid} (${name}) S ${ppid} 1`);
    writeFileSync(join(proc, String(pid), 'cgroup'), `0::${group}\n`);
  }
  const [pid, , ppid] = rows.at(-1)!;
  const result = isVisitor({ pid, ppid }, proc);
  rmSync(proc, { recursive: true });
  expect(result).toBe(expected);
});
