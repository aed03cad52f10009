import type { StoredLog } from '@muster/contracts';
import { pageAfter } from './page-after.js';
import {
  aroundOf,
  filterOf,
  hiddenMatchOf,
  isTraceId,
  lineOf,
  NO_RECORDS,
  splitAtMatches,
  TAIL_ROWS_MAX,
  visible,
  withPage,
  withTail,
} from './records.js';
import { absenceOf, areFar, formatFault, titleOf } from './texts.js';

const at = (unixMs: number): StoredLog => ({
  id: `id-${unixMs}`,
  time: new Date(unixMs).toISOString(),
  level: 'info',
  service: 'orders',
  source: 'orders-1',
  producerId: 'p',
  message: 'm',
  attributes: {},
});

test.each([
  ['service=orders&level=warn,error&live=1&q=+', 'level=warn%2Cerror&service=orders'],
  ['member=orders-1&service=orders&around=2026-01-01', 'source=orders-1'],
  ['trace=abc&q=a%26b', 'q=a%26b&traceId=abc'],
])('the address %s asks for %s', (address, query) => expect(filterOf(new URLSearchParams(address))).toBe(query));

test.each([
  ['around=1970-01-01T02:00:01+02:00', 1000],
  ['around=7', null],
  ['around=2026-13-45', null],
  ['', null],
])('the moment of "%s" is %s', (address, unixMs) => expect(aroundOf(new URLSearchParams(address))).toBe(unixMs));

test('pages merge by time, without repeats', () => {
  const first = withPage(NO_RECORDS, { items: [at(3), at(1)] });
  expect(withPage(first, { items: [at(2), at(3)] }).rows).toEqual([at(3), at(2), at(1)]);
});

test('a tail keeps the newest rows, and the next older page begins with the first that it dropped', () => {
  const { rows, older } = withTail(
    NO_RECORDS,
    Array.from({ length: TAIL_ROWS_MAX + 10 }, (_, index) => at(index)),
  );
  expect([rows.length, rows.at(-1), older]).toEqual([TAIL_ROWS_MAX, at(10), { to: at(10).time }]);
});

test.each([
  ['a steady flow', Array.from({ length: 5000 }, (_, index) => index * 20)],
  ['a burst after a quiet day', Array.from({ length: 500 }, (_, index) => 90_000_000 + index)],
  ['many in one millisecond', Array.from({ length: 50 }, () => 777)],
  ['a few', [5, 900_000]],
])('the records just after a time are found in %s', async (_, times) => {
  let asked = 0;
  const found = await pageAfter(0, 10, ({ from = '', to = '9' }, limit) => {
    asked += 1;
    const all = times
      .map(at)
      .filter(({ time }) => time >= from && time < to)
      .toReversed();
    return Promise.resolve({ items: all.slice(0, limit), nextCursor: all.length > limit ? 'more' : null });
  });
  const expected = times.filter((unixMs) => unixMs < (found?.endUnixMs ?? Infinity));
  expect(expected.length).toBeGreaterThan(0);
  expect(found?.page.items).toEqual(expected.map(at).toReversed());
  expect(asked).toBeLessThan(30);
});

test('control characters become visible, and a line is short', () => {
  expect(visible('a\u001B[1m\u202Eb\n\tשלום')).toBe('a\\u001b[1m\\u202eb\n\tשלום');
  expect(lineOf(`a\n  b${'c'.repeat(32_000)}`)).toMatch(/^a bc{295}…$/);
});

test('only a value that the API takes is a trace id', () => {
  expect([
    isTraceId('traceID', 'a1'),
    isTraceId('trace.id', 'a&b'),
    isTraceId('trace_id', null),
    isTraceId('id', 'a1'),
  ]).toEqual([true, false, false, false]);
});

test.each([
  ['', false, 'Logs', 'No record is stored.'],
  ['', true, 'Logs', 'No record matches.'],
  ['source=a-1', false, 'Logs of a-1', 'No record of a-1 is stored.'],
  ['source=a-1&q=x', false, 'Logs of a-1', 'No record of a-1 matches.'],
])('the title for "%s", and what stands for no records, with a range: %s', (query, hasRange, title, absence) => {
  const filter = new URLSearchParams(query);
  expect([titleOf(filter), absenceOf(filter, hasRange)]).toEqual([title, absence]);
});

test.each([
  ['Order (7) of order', 'order', ['', 'Order', ' (7) of ', 'order', '']],
  ['a.b [x] a-b', '.b [', ['a', '.b [', 'x] a-b']],
  ['a-b', 'a-', ['', 'a-', 'b']],
  ['text', '', ['text']],
])('"%s" is split at "%s"', (text, sought, parts) => expect(splitAtMatches(text, sought)).toEqual(parts));

test('a match that the line does not show is named with its attribute', () => {
  const record = { ...at(0), attributes: { user: 'Ada' } };
  expect([hiddenMatchOf(record, 'ada'), hiddenMatchOf(record, 'm')]).toEqual(['user: Ada', '']);
});

test('records are far from a moment if none is within five minutes', () => {
  expect([areFar([at(0)], 300_001), areFar([at(0), at(600_000)], 300_001), areFar([], 1)]).toEqual([
    true,
    false,
    false,
  ]);
});

test.each([
  [401, 'UNAUTHENTICATED', 'Sign in'],
  [403, 'FORBIDDEN', 'lack the right to read logs: why'],
  [503, 'NO_MEMBER', 'none of its members is responding'],
  [503, 'QUERY_TIMEOUT', 'took too long'],
  [400, 'QUERY_INVALID', 'a filter that is not valid'],
  [503, 'DATABASE_DOWN', 'Why.'],
])('%s %s is explained', (statusCode, code, words) => {
  expect(formatFault({ kind: 'fault', statusCode, code, message: 'why' })).toContain(words);
});
