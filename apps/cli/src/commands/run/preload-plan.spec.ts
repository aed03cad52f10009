import type { CliContext } from '../../context.js';
import { preloadEnvironment, type PreloadFlags } from './preload-plan.js';

const env: CliContext['env'] = {
  MUSTER_URL: 'http://muster:8080',
  NODE_OPTIONS: '--no-warnings',
  MUSTER_NODE_TAGS: 'a=1',
};
const plan = (flags: PreloadFlags) => preloadEnvironment({ env, cwd: '/srv' } as CliContext, flags, '--require x');

test('without options, only NODE_OPTIONS grows', () => {
  expect(plan({})).toEqual({ ...env, NODE_OPTIONS: '--no-warnings --require x' });
});

test('options become variables', () => {
  expect(
    plan({ coordinator: ['http://a:1'], tag: { b: '2' }, tokenFile: 'token', errorMessages: false }),
  ).toMatchObject({
    MUSTER_CLUSTER_COORDINATORS: 'http://a:1',
    MUSTER_NODE_TAGS: 'a=1,b=2',
    MUSTER_ACCESS_TOKEN_FILE: '/srv/token',
    MUSTER_ERROR_MESSAGES: 'false',
  });
});

test('a check is refused, and not ignored', () => {
  expect(() => plan({ check: ['/health'] })).toThrow(/^--check .*give --service/);
});
