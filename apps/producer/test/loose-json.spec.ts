/** JSON as loggers really write it gives the same records when it is followed and when it is posted. */
import type { LogRecord } from '@muster/contracts';
import type { Seen } from '../src/follow/open-file.js';
import { type Doubt, RecordMaker } from '../src/follow/record-maker.js';
import { itemsOf } from '../src/intake/items.js';
import { takeIn } from '../src/intake/log-input.js';
import { ReceivedBody } from '../src/intake/received-body.js';

const MESSAGE = 'no price for "NaN, ]", \\';
const RECORD = { time: '2026-03-04T10:00:02Z', level: 'error', msg: MESSAGE, mean: 'NaN', top: '-Infinity' };
const EXPECTED = {
  level: 'error',
  timeUnixMs: Date.parse(RECORD.time),
  message: MESSAGE,
  attributes: { mean: 'NaN', top: '-Infinity' },
};
const line = JSON.stringify(RECORD);
const list = JSON.stringify([RECORD, RECORD], null, 2);
const bare = (text: string): string => text.replaceAll(/(: ?)"(NaN|-Infinity)"/g, '$1$2');

function followed(text: string): { records: LogRecord[]; doubts: Doubt[] } {
  const doubts: Doubt[] = [];
  const state = { path: 'a', device: '1', inode: '1', generation: 0, offset: 0, anchor: '', modifiedUnixNs: '0' };
  const maker = new RecordMaker(
    { path: 'a', producerId: 'p', service: 'till', records: 'traces', onDoubt: (doubt) => doubts.push(doubt) },
    { v: 1, ...state, bytesBefore: 0 },
  );
  const lines = text
    .split('\n')
    .map((it, at) => ({ bytes: Buffer.from(it), encoding: 'utf-8', start: at, end: at + 1, isCut: false }));
  const pieces = [...maker.push(lines, {} as Seen), ...maker.flush()];
  return { records: pieces.flatMap(({ record }) => record ?? []), doubts };
}

function posted(text: string, form: 'json' | 'lines'): LogRecord[] {
  const items = itemsOf(new ReceivedBody(Buffer.from(text), form));
  const context = { nowUnixMs: 0, producerId: 'p', service: 'till', newId: () => 'id' };
  return items.kind === 'items' ? [...takeIn(items, context)] : [];
}

test.each([
  ['numbers that are not finite', bare(`${line}\n${line}`)],
  ['a comma before the brace', `${line}\n${line}`.replaceAll('}', ', }')],
  ['a comma after each record', `${line},\n${line},`],
  ['an array with a record on each line', `[\n  ${line},\n  ${line}\n]`],
  ['an indented array', list],
  ['an indented array with all of that', bare(list).replaceAll(/([^[{,])\n/g, '$1,\n')],
  ['indented objects', `${JSON.stringify(RECORD, null, '\t')}\n`.repeat(2)],
])('with %s, both errors keep their level and time', (_, text) => {
  expect(followed(text)).toMatchObject({ records: [EXPECTED, EXPECTED], doubts: [] });
  for (const form of ['json', 'lines'] as const) expect(posted(text, form)).toMatchObject([EXPECTED, EXPECTED]);
});

test.each([line.slice(0, -9), `[${line},${line}]`])(
  'a line that is no single object is kept, with a warning',
  (text) => {
    expect(followed(text)).toMatchObject({ records: [{ message: text }], doubts: ['json'] });
  },
);

test('brackets in prose stay, without a warning', () => {
  const lines = ['[', 'apples', ']', '{ a: 1 }', '[main] started'];
  expect(followed(lines.join('\n'))).toMatchObject({ records: lines.map((message) => ({ message })), doubts: [] });
});
