import { readFileSync } from 'node:fs';
import { helpSectionOf, SECTIONS } from './help.js';

test.each([
  ['dependency/pool:5432', 'failing', 'dependency', 'unavailable', 'a-server-fails'],
  ['dependency/db:5432', 'degraded', 'dependency', 'slow-target', 'queries-or-calls-are-slow'],
  ['service/web', 'down', 'service', 'bug', 'a-route-or-job-fails'],
  ['service/web', 'down', 'service', 'pod-evicted', 'members-are-lost'],
  ['service/web', 'failing', 'version', 'bug', 'a-rollout-went-wrong'],
  ['service/web', 'failing', 'service', 'thread-pool', 'the-caller-is-at-fault'],
  ['service/web', 'failing', 'service', 'of-a-later-release', 'messages'],
] as const)('%s, %s by a %s with the fault %s, leads to %s', (key, kind, cause, fault, section) =>
  expect(helpSectionOf({ key, kind, cause: { kind: cause, name: '' }, fault })).toBe(section),
);

test('a lock has a section of its own, whatever the fault', () => {
  const problem = { key: 'dependency/db:5432', kind: 'failing', fault: 'unavailable' } as const;
  expect(helpSectionOf({ ...problem, isLocked: true })).not.toBe(helpSectionOf(problem));
});

test('the built help has every section, and the target of each of its own links', () => {
  const html = readFileSync(new URL('../../../dist/web/help.html', import.meta.url), 'utf8');
  const linked = [...SECTIONS, ...html.matchAll(/href="#(.*?)"/g)].map(([, id]) => id);
  expect(linked.filter((id) => html.split(`id="${id}"`).length !== 2)).toEqual([]);
});
