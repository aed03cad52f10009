import { gunzipSync } from 'node:zlib';
import { JsonBlocks } from './json-blocks.js';

const numbers = (length: number, from = 0): number[] => Array.from({ length }, (_, at) => from + at);
const gzipped = async (blocks: JsonBlocks<number>, items: readonly number[]): Promise<string> =>
  gunzipSync(Buffer.concat(await blocks.encode({ opening: '[', items, closing: ']' }, true))).toString();

test('lists that grow, shrink and shift give valid gzip, in turn and at the same time', async () => {
  const blocks = new JsonBlocks<number>((items) => items);
  const lists = [numbers(1000), numbers(251), numbers(250), [], numbers(700, 1), numbers(1)];
  for (const list of lists) expect(await gzipped(blocks, list)).toBe(JSON.stringify(list));
  expect(await Promise.all(lists.map((list) => gzipped(blocks, list)))).toEqual(
    lists.map((list) => JSON.stringify(list)),
  );
});

test('only the block with a changed item is serialised again', async () => {
  const serialised: number[] = [];
  const blocks = new JsonBlocks<number>((items) => (serialised.push(...items), items));
  await gzipped(blocks, numbers(1000));
  await gzipped(blocks, numbers(1000).with(500, -1));
  expect(serialised.slice(1000)).toEqual([-1, ...numbers(249, 501)]);
});
