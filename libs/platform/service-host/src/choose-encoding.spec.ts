import { chooseEncoding } from './choose-encoding.js';

test.each([
  ['gzip, deflate, br, zstd', 'br'],
  ['gzip;q=1.0, br;q=0', 'gzip'],
  ['GZIP', 'gzip'],
  ['*', 'br'],
  ['identity', null],
  ['*;q=0, gzip', 'gzip'],
  ['', null],
  [undefined, null],
])('Accept-Encoding %p gets %p', (accepted, encoding) => {
  expect(chooseEncoding(accepted)).toBe(encoding);
});
