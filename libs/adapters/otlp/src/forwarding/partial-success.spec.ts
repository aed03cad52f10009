import { gzipSync } from 'node:zlib';
import { countRejected } from './partial-success.js';

const SEVEN = Buffer.from('0a020807', 'hex');

it.each<[string, Buffer | string, number]>([
  ['protobuf', SEVEN, 7],
  ['protobuf with gzip', gzipSync(SEVEN), 7],
  ['JSON', '{"partialSuccess":{"rejectedSpans":"3"}}', 3],
  ['JSON about metrics', '{"partialSuccess": {"rejectedDataPoints": 4}}', 4],
  ['a mere warning', Buffer.from('0a03120161', 'hex'), 0],
  ['no bytes', '', 0],
  ['the words of a proxy', 'OK', 0],
])('the rejections are counted in an answer with %s', (_, answer, count) => {
  expect(countRejected(Buffer.from(answer))).toBe(count);
});
