import type { CallTarget } from '@muster/contracts';
import { createTerminal } from '../../terminal/terminal.js';
import { printDependencies } from './dependencies.js';

const host = (name: string, externalOf: string, state: CallTarget['state']): Partial<CallTarget> => ({
  name,
  externalOf,
  state,
  callers: [],
  reason: `${name} is ${state}`,
});

test('external hosts take one row for each service, without their names and reasons', () => {
  const written: string[] = [];
  const stream = { write: (text: string) => written.push(text) > 0 };
  const hosts = [
    host('a.example', 'hooks', 'failing'),
    host('b.example', 'feeds', 'idle'),
    host('c.example', 'hooks', 'working'),
  ];
  printDependencies(createTerminal({}, stream, stream), hosts as CallTarget[]);
  const lines = written.join('').trim().split('\n');
  expect(lines.map((line) => line.split(/ {2,}/))).toEqual([
    ['DEPENDENCY', 'STATE', 'CALLER', 'CALLS'],
    ['2 external hosts', '1 failing', 'hooks', '--json lists them'],
    ['1 external host', 'none failing', 'feeds', '--json lists them'],
  ]);
});
