import { pinOf } from '@muster/net';
import { pinnedPassAt, readTokenAt, tokenAt } from './token-rule.js';

const PIN = 'ab'.repeat(16);
const PINNED = `a-token-of-some-length~${PIN}`;

test.each([
  ['http://one:8081', 'http://one:8080', 'token'],
  ['https://one:8081', 'http://one:8080', 'token'],
  ['https://one:8081', 'https://one', 'token'],
  ['http://one:8081', 'https://one', null],
  ['https://two:8081', 'https://one', null],
])('%s, when %s was named, gets %s', (url, named, sent) => {
  expect(tokenAt(url, [named], 'token')).toBe(sent);
});

test('a token with a pin goes to the named server, and a consumer beside it gets a pass', () => {
  expect(readTokenAt('http://one:8080/api/logs', ['http://one:8080'], PINNED)).toBe(PINNED);
  expect(readTokenAt('http://one:8083/logs', ['http://one:8080'], PINNED)).toMatch(/^[\w-]{43}$/);
});

test('a pass for a server keeps the pin', () => {
  expect(pinOf(pinnedPassAt('http://one:8080', PINNED))).toBe(PIN);
});
