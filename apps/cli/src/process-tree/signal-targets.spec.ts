import type { ProcessInfo } from './process-table.js';
import { kindOf, type ProcessKind, reloadTargets, stopTargets, type TreeNode } from './signal-targets.js';

/** A line of processes, each the parent of the next, numbered from 1. */
const chain = ([kind = 'program', ...rest]: readonly ProcessKind[], pid = 1): TreeNode => ({
  info: { pid } as ProcessInfo,
  kind,
  children: rest.length === 0 ? [] : [chain(rest, pid + 1)],
});
const pids = (targets: readonly ProcessInfo[]): number[] => targets.map(({ pid }) => pid);

test.each<[string, ProcessKind[], server: number[], job: number[], reload: number[]]>([
  ['a master with a worker', ['program', 'program'], [1], [1, 2], [1]],
  ['a script', ['shell', 'program', 'program'], [1, 2], [1, 2, 3], [2]],
  ['a script that stops its child itself', ['supervisor', 'program'], [1], [1], [1]],
  ['npm with a shell between', ['package-manager', 'shell', 'program'], [1, 3], [1, 3], [3]],
  ['npm whose shell has become the program', ['package-manager', 'program'], [1], [1], [2]],
  ['npm in npm', ['package-manager', 'shell', 'package-manager', 'shell', 'program'], [1, 3, 5], [1, 3, 5], [5]],
])('a signal reaches each program once: %s', (_, kinds, server, job, reload) => {
  const stopped = (reachesWorkers: boolean) =>
    pids(stopTargets(chain(kinds), { reachesWorkers, isIgnoredBy: () => false }));
  expect([stopped(false), stopped(true), pids(reloadTargets(chain(kinds)))]).toEqual([server, job, reload]);
});

test('a signal goes past a process that ignores it', () => {
  const rules = { reachesWorkers: false, isIgnoredBy: ({ pid }: ProcessInfo) => pid === 1 };
  expect(pids(stopTargets(chain(['program', 'program', 'program']), rules))).toEqual([1, 2]);
});

test.each([
  ['dash', ['sh'], 'node server.js; echo over', 'shell'],
  ['bash', ['bash'], 'trap cleanup EXIT\n./wait-for-it.sh db\necho "wait for it" # then wait\nnode server.js', 'shell'],
  ['dash', ['sh'], 'one & other & wait', 'shell'],
  ['bash', ['bash'], 'trap \'kill $child\' TERM\nnode server.js & child=$!\n  wait "$child"', 'supervisor'],
  ['busybox', ['sh'], 'trap stop TERM; nginx & until wait; do :; done', 'supervisor'],
  ['node', ['npm start', ''], '', 'package-manager'],
  ['node', ['node', '/usr/lib/node_modules/pnpm/bin/pnpm.cjs', 'start'], '', 'package-manager'],
  ['node', ['node', '/srv/node_modules/.bin/nest', 'start', '--watch'], '', 'package-manager'],
  ['node', ['node', '/srv/npm-mirror/server.js', 'npm'], '', 'program'],
])('%s, started as %j with %j, is a %s', (executable, args, script, kind) => {
  expect(kindOf(executable, args, () => script)).toBe(kind);
});
