import { childEnvironment } from './child-environment.js';

test('no process has a compile cache to write before it can end, wherever the user keeps one', () => {
  expect(childEnvironment({ NODE_COMPILE_CACHE: '/home/ada/.cache/node' })).toMatchObject({
    NODE_DISABLE_COMPILE_CACHE: '1',
  });
});

test('a database and a bus that were meant for other programs, and what proves us to other clusters, are left out, all else is passed on', () => {
  const env = childEnvironment({
    DATABASE_URL: 'postgres://db/shop',
    KAFKA_BROKERS: 'kafka:9092',
    MUSTER_TLS_CERT_FILE: 'operator.crt',
    MUSTER_CLUSTER_SECRET_FILE: 'secrets-of-production',
    MUSTER_LOG_LEVEL: 'debug',
  });
  expect(Object.keys(env).toSorted()).toEqual([
    'MALLOC_ARENA_MAX',
    'MALLOC_MMAP_THRESHOLD_',
    'MUSTER_LOG_LEVEL',
    'NODE_DISABLE_COMPILE_CACHE',
  ]);
});
