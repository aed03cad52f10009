import { listenHost, unmappedIp, urlHost } from './addresses.js';

test('only :: leaves the family to the system', () =>
  expect(['::', '0.0.0.0', '::1'].map(listenHost)).toEqual([undefined, '0.0.0.0', '::1']));

test.each([
  ['::ffff:10.0.0.1', '10.0.0.1'],
  ['10.0.0.1', '10.0.0.1'],
  ['::ffff:1', '::ffff:1'],
  ['fd00::1', 'fd00::1'],
  [undefined, undefined],
])('the peer %s is recorded as %s', (address, plain) => expect(unmappedIp(address)).toBe(plain));

test('an IPv6 address in a URL has one pair of brackets', () =>
  expect(['fd00::1', '[fd00::1]', '10.0.0.1', 'a'].map(urlHost)).toEqual(['[fd00::1]', '[fd00::1]', '10.0.0.1', 'a']));
