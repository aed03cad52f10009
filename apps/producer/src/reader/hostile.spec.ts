/** Pathological lines must neither crash the reader nor take more than linear time. */
import fc from 'fast-check';
import { readLine } from './line.js';

const context = { nowUnixMs: 1_767_323_045_678, isLocal: true };

test('no line makes the reader throw', () => {
  const pieces =
    `{ } [ ] " \\ = : , <34> <34>1 \u001B[31m \u001B]8;; \0 \uD800 level= msg=" 2026-01-02T03:04:05Z ERROR {"log":" "time":
    E0102 03:04:05.678901 a.go:9] stdout F 31/31/2026 99:99 "@mt":"{a}" 1e999 12345678901234567890 [Nest] - Feb 30`
      .split(/\s+/)
      .concat(' ');
  const line = fc.array(fc.oneof(fc.constantFrom(...pieces), fc.string({ maxLength: 5 })), { maxLength: 12 });
  fc.assert(fc.property(line, (parts) => typeof readLine(parts.join(''), context).message === 'string'));
});

const LENGTH = 1_000_000;
/** A thousand times what it takes; what grows with the square of the length would take minutes. Microseconds. */
const CPU_MICROS_MAX = 20_000_000;

test.each([
  ['blanks', '', ' '],
  ['quotes', '', '"'],
  ['escaped quotes in JSON', '{"a":"', '\\"'],
  ['open lists', '{"a":', '['],
  ['a number', '{"a":', '9'],
  ['long numbers', '{"a":[', '1234567890123456789,'],
  ['pairs', 'level=info ', 'a="b" '],
  ['escaped quotes in logfmt', 'level=info msg="', '\\"'],
  ['a name without a value', 'level=info ', 'a'],
  ['colours', '', '\u001B[31m'],
  ['links of a terminal', '', '\u001B]8;;'],
  ['parameters of a colour', '\u001B[', '3;'],
  ['structured data', '<34>1 - - - - - ', '["'],
  ['priorities', '', '<34>'],
  ['names of classes', '', 'a.'],
])('a line of %s takes time in proportion to its length', (_, beginning, piece) => {
  const before = process.cpuUsage();
  readLine(beginning + piece.repeat(LENGTH / piece.length), context);
  expect(process.cpuUsage(before).user).toBeLessThan(CPU_MICROS_MAX);
});
