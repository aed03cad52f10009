import { brotliCompressSync, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { TrpcAnswer } from './trpc.js';

const BATCH = '/trpc/list,pay?batch=1';
const ERROR = '{"message":"sold out","code":-32603,"data":{"httpStatus":500}}';
const MIXED = `[{"result":{"data":1}},{"error":${ERROR}}]`;
const STREAM = [
  '{"0":[[0],[null,0,0]],"1":[[0],[null,0,1]]}',
  '[0,0,[[{"result":{"data":{"error":"only data"}}}]]]',
  '[1,0,[[{"result":0}],["result",0,2]]]',
  '[2,0,[[{"data":0}],["data",1,3]]]',
  '[3,1,[["tea"]]]',
].join('\n');

function read(url: string, statusCode: number, body: string | Buffer, headers: Record<string, string> = {}): string[] {
  const exchange = {
    url,
    request: { headers: {} },
    response: { statusCode },
    headerOfAnswer: (name: string) => headers[name] ?? '',
  };
  const answer = TrpcAnswer.begin(exchange)!;
  answer.add(body);
  return answer
    .listOperations('GET /*')
    .map(({ name, failure, isUnknown }) => name + (failure ? ' fails' : '') + (isUnknown ? ' is unknown' : ''));
}

beforeAll(() => read(BATCH, 200, '[{"result":{"data":1}},{"result":{}}]'));

test.each([
  ['/trpc/cart.get', '{"result":{"data":1}}', ['procedure cart.get']],
  [
    '/api/cart.get,cart.clear?batch=1',
    '[{"result":{"data":1}},{"result":{}}]',
    ['procedure cart.get', 'procedure cart.clear'],
  ],
  ['/users/alice?batch=1', '{"result":{"data":1}}', []],
  ['/users/alice?batch=1', '[{"result":"ok"}]', []],
  [BATCH, MIXED, ['procedure list', 'procedure pay fails']],
  [BATCH, '[{"result":{"data":{"error":{}}}},{"result":{}}]', ['procedure list', 'procedure pay']],
  [BATCH, `{"1":{"error":${ERROR}}\n,"0":{"result":{"data":1}}\n}`, ['procedure list', 'procedure pay fails']],
  [BATCH, `${STREAM}\n[3,0,[[]]]\n`, ['procedure list', 'procedure pay']],
  [BATCH, `${STREAM}\n [3,2,${ERROR}]\n`, ['procedure list', 'procedure pay fails']],
  [BATCH, STREAM, ['procedure list', 'procedure pay is unknown']],
])('the answer to %s with the status 200 and the body %s has the operations %j', (url, body, operations) => {
  expect(read(url, 200, body)).toEqual(operations);
});

test.each([
  ['gzip', gzipSync],
  ['deflate', deflateSync],
  ['br', brotliCompressSync],
  ['zstd', zstdCompressSync],
])('an answer in %s is decoded', (encoding, encode) => {
  const operations = read(BATCH, 207, encode(MIXED), { 'content-encoding': encoding });
  expect(operations).toEqual(['procedure list', 'procedure pay fails']);
});

test.each([
  ['has an unknown encoding', MIXED, 'dcb'],
  ['decodes to more than the limit', gzipSync(MIXED.replace('1', `"${'a'.repeat(2e6)}"`)), 'gzip'],
  ['is longer than the limit', MIXED.replace('1', `"${'a'.repeat(2e6)}"`), ''],
])('the calls of a mixed batch that %s are unknown', (_, body, encoding) => {
  const operations = read(BATCH, 207, body, { 'content-encoding': encoding });
  expect(operations).toEqual(['procedure list is unknown', 'procedure pay is unknown']);
});

test('a subscription that sends an error fails', () => {
  const [headers, values] = [{ 'content-type': 'text/event-stream' }, 'data: 1\n\n'];
  expect(read('/trpc/pay', 200, values, headers)).toEqual([]);
  expect(read('/trpc/pay', 200, `${values}event: serialized-error\ndata: ${ERROR}\n\n`, headers)).toEqual([
    'procedure pay fails',
  ]);
});
