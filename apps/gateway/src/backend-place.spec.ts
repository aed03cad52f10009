import { loadConfig } from '@muster/config';
import { backendPlace } from './backend-place.js';
import { gatewaySchema } from './config.js';

const cursorOf = (env: Record<string, string>) =>
  backendPlace(loadConfig(gatewaySchema, { env: { MUSTER_NODE_DATA_DIR: '/data', ...env } }));

test.each<[name: string, env: Record<string, string>, url: string | undefined]>([
  ['nothing set', {}, undefined],
  [
    'a backend beside coordinators',
    { MUSTER_CLUSTER_BACKEND: 'redis', MUSTER_CLUSTER_COORDINATORS: 'http://c:1' },
    undefined,
  ],
  ['SQLite', { MUSTER_CLUSTER_BACKEND: 'sqlite' }, 'sqlite:/data/cluster.db'],
  ['files elsewhere', { MUSTER_CLUSTER_BACKEND: 'file', MUSTER_CLUSTER_STATE_PATH: '/shared/x' }, 'file:/shared/x'],
  ['Redis', { MUSTER_CLUSTER_BACKEND: 'redis' }, 'redis://127.0.0.1:6379/0'],
  [
    'Redis by its parts',
    {
      MUSTER_CLUSTER_BACKEND: 'redis',
      MUSTER_CLUSTER_REDIS_HOST: 'fd00::9',
      MUSTER_CLUSTER_REDIS_DB: '2',
      MUSTER_CLUSTER_REDIS_PASSWORD: 'p@ss/word',
    },
    'redis://:p%40ss%2Fword@[fd00::9]:6379/2',
  ],
  [
    'Redis by both, where the URL wins',
    { MUSTER_CLUSTER_BACKEND: 'redis', REDIS_URL: 'redis://r:1/3', MUSTER_CLUSTER_REDIS_HOST: 'other' },
    'redis://r:1/3',
  ],
  [
    'Sentinels',
    { MUSTER_CLUSTER_BACKEND: 'redis', MUSTER_REDIS_SENTINELS: 'a:1, b:2', MUSTER_CLUSTER_REDIS_PASSWORD: 'pw' },
    'redis://:pw@sentinel/0?sentinels=a%3A1%2Cb%3A2&name=mymaster',
  ],
  [
    'Sentinels and a URL, whose host does not count',
    {
      MUSTER_CLUSTER_BACKEND: 'redis',
      REDIS_URL: 'rediss://:pw@any/3',
      MUSTER_REDIS_SENTINELS: 'a',
      MUSTER_REDIS_NAME: 'x',
    },
    'rediss://:pw@any/3?sentinels=a&name=x',
  ],
  ['a gateway that stands alone', { MUSTER_CLUSTER_ENABLED: 'false' }, 'sqlite:/data/cluster-alone.db'],
])('B2: with %s members are kept there', (_, env, url) => {
  expect(cursorOf(env)?.url).toBe(url);
});
