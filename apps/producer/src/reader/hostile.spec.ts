/** Pathological lines must neither crash the reader nor take more than linear time. */
import { decodeLog, encodeLog } from '@muster/contracts';
import { damaged } from '@muster/testing';
import fc from 'fast-check';
import { newRecord } from '../publish/new-record.js';
import { decodeText } from './encoding.js';
import { isBlank, readLine } from './line.js';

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

const SAMPLES = [
  '{"level":50,"time":1767323045678,"req":{"id":12345678901234567890},"service":"shop","msg":"no"}',
  '{"@t":"2026-01-02T03:04:05Z","@mt":"{a:0.0} of {b}","@r":["1.0"],"a":1,"b":[2]}',
  '{"log":"level=warn msg=\\"a b\\" n=1\\n","stream":"stdout","time":"2026-01-02T03:04:05.678Z"}',
  '<165>1 2003-10-11T22:14:15.003Z host app 7 ID47 [a@1 b="c\\]"] \uFEFFtext',
  "<34>Oct 11 22:14:15 host su[7]: 'su root' failed#012again",
  'E0102 03:04:05.678901   12345 server.go:99] "failed" err="no"',
  '2026-01-02T03:04:05.678901234Z stdout F \u001B[31mERROR\u001B[0m 02/Jan/2026:03:04:05 +0100',
];

test('a damaged line of any format becomes a record that consumers can read', () => {
  const arrival = { ...context, producerId: 'p', source: undefined, service: 'lines', isCut: false };
  fc.assert(
    fc.property(damaged(fc, ...SAMPLES.map((line) => Buffer.from(line))), (bytes) => {
      const reading = readLine(decodeText(bytes, 'utf-8').text, context);
      return isBlank(reading) || decodeLog(encodeLog(newRecord(reading, arrival))).kind === 'ok';
    }),
    { numRuns: 3000 },
  );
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
