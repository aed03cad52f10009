import { chooseAccess, type FolderHistory } from './choose-access.js';
import { serverSettings } from './settings.js';

const choose = (host: string, env: Record<string, string>, lastStart: FolderHistory['lastStart'], isNew = false) =>
  chooseAccess(serverSettings({ env, cwd: '/' }, { number: 1, host }), { lastStart, isNew });

test.each([
  ['localhost', {}, 'local', 'local'],
  ['localhost', {}, 'other', 'local'],
  ['127.0.0.1', {}, 'own', 'own'],
  ['127.0.0.1', { MUSTER_ACCESS_OPEN: 'false' }, 'local', 'own'],
  ['10.0.0.5', {}, 'own', 'own'],
  ['::', { MUSTER_ACCESS_OPEN: 'false' }, 'other', 'own'],
  ['::', { MUSTER_ACCESS_OPEN: 'true' }, 'own', 'open'],
  ['::', { MUSTER_ACCESS_ROLES_FILE: '/roles' }, 'other', 'given'],
  ['::', { MUSTER_ACCESS_ROLES_FILE: '/roles', MUSTER_ACCESS_OPEN: 'true' }, 'none', 'given'],
] as const)('on %s with %j, an older folder whose last start was %s has access %s', (host, env, last, expected) =>
  expect(choose(host, env, last)).toBe(expected),
);

test.each([
  ['127.0.0.1', 'none'],
  ['::', 'none'],
  ['::', 'own'],
  ['127.0.0.1', 'other'],
] as const)('on %s, a new folder whose last start was %s has tokens, unless it is opened', (host, last) => {
  expect(choose(host, {}, last, true)).toBe('own');
  expect(choose(host, { MUSTER_ACCESS_OPEN: 'true' }, last, true)).toBe('open');
});

test('a folder that ran without tokens is not closed unasked', () =>
  expect(() => choose('::', {}, 'other')).toThrow(/token show agent[^]*OPEN=false[^]*OPEN=true/));

test('a folder that served only its own machine is never advised to open', () => {
  expect(() => choose('::', {}, 'local')).toThrow(/token show agent[^]*OPEN=false/);
  expect(() => choose('::', {}, 'local')).not.toThrow(/OPEN=true/);
});
