import { matchesHosts } from './host-pattern.js';

test.each([
  ['*.example.com', 'dependency/a.b.example.com:443', true],
  ['*.example.com', 'dependency/example.com:443', false],
  ['*.example.com', 'dependency/a.example.com.test:443', false],
  ['*.example.com:80', 'dependency/a.example.com:443', false],
  ['hooks-*.*.com:443', 'dependency/hooks-1.a.com:443', true],
  ['ab*bc', 'dependency/abc:1', false],
  ['db', 'dependency/db2:5432', false],
  ['db*', 'service/db', false],
])('matching %s against %s gives %s', (pattern, key, expected) => {
  expect(matchesHosts(pattern, key)).toBe(expected);
});
