import { chooseAccess, type FolderHistory } from './choose-access.js';
import { serverSettings } from './settings.js';

const choose = (host: string, env: Record<string, string>, history: FolderHistory) =>
  chooseAccess(serverSettings({ env, cwd: '/' }, { number: 1, host }), history);

test.each([
  ['127.0.0.1', {}, 'new', 'local'],
  ['localhost', {}, 'no-own-tokens', 'local'],
  ['127.0.0.1', {}, 'own-tokens', 'own'],
  ['127.0.0.1', { MUSTER_ACCESS_OPEN: 'false' }, 'no-own-tokens', 'own'],
  ['::', {}, 'new', 'own'],
  ['10.0.0.5', {}, 'own-tokens', 'own'],
  ['::', { MUSTER_ACCESS_OPEN: 'false' }, 'no-own-tokens', 'own'],
  ['::', { MUSTER_ACCESS_OPEN: 'true' }, 'own-tokens', 'open'],
  ['::', { MUSTER_ACCESS_ROLES_FILE: '/roles' }, 'no-own-tokens', 'given'],
  ['::', { MUSTER_ACCESS_ROLES_FILE: '/roles', MUSTER_ACCESS_OPEN: 'true' }, 'new', 'given'],
] as const)('on %s with %j, a folder that is %s has access %s', (host, env, history, expected) =>
  expect(choose(host, env, history)).toBe(expected),
);

test('a folder that ran without tokens is not closed unasked', () =>
  expect(() => choose('::', {}, 'no-own-tokens')).toThrow(/MUSTER_ACCESS_OPEN=true[^]*MUSTER_ACCESS_OPEN=false/));
