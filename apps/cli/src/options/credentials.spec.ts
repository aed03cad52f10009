import type { CliContext } from '../context.js';
import { secretFor, tokenFor } from './credentials.js';

const NONE = { url: [], data: undefined, secretFile: undefined };

test('secrets and tokens are read as services read them: without the quotes that an env file leaves', () => {
  const env = { MUSTER_CLUSTER_SECRET: 'known to coordinators', MUSTER_TOKEN: " 'a token' " };
  const context = { env, cwd: '/nowhere' } as unknown as CliContext;
  expect([secretFor(context, NONE), tokenFor(context, NONE)]).toEqual(['known to coordinators', 'a token']);
});

test('a secret that says nothing leaves the word to the token', () => {
  const env = { MUSTER_CLUSTER_SECRET: '', MUSTER_TOKEN: 'a token' };
  expect(secretFor({ env, cwd: '/nowhere' } as unknown as CliContext, NONE)).toBe('a token');
});
