import { prefixOf } from './path-prefix.js';

test.each([
  [undefined, ''],
  ['/', ''],
  ['/muster', '/muster'],
  ['/ops/muster.v1/', '/ops/muster.v1'],
  ['/eu, /muster', '/eu/muster'],
  ['//elsewhere.example', ''],
  ['/\\elsewhere.example', ''],
  ['/..//elsewhere.example', ''],
  ['https://elsewhere.example', ''],
  ['/"><script>', ''],
  ['/$1', ''],
])('X-Forwarded-Prefix %j is the path %j', (header, prefix) =>
  expect(prefixOf({ 'x-forwarded-prefix': header })).toBe(prefix),
);
