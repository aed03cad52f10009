import { frame } from './event-stream.js';
import { until } from '@muster/testing';
import { FrameQueue, slicedFrame } from './frame-queue.js';

function receiver() {
  const got: string[] = [];
  return { got, isBehind: false, send: (parts: string | Buffer | Buffer[]) => void got.push([parts].flat().join('')) };
}

const slicesOf = (...texts: string[]) => texts.map((text) => () => text);
const eventWith = (list: object) => ({ event: 'e', id: 7, data: { name: '[{}]', none: [], inner: { list } } });

test.each([0, 1, 500, 501, 1500])('a frame of %d items is the same in slices as in one piece', (length) => {
  const items = Array.from({ length }, (_, at) => `ü🚀"}]${at}`);
  const asArray = (some: string[]) => some;
  const asObject = (some: string[]) => Object.fromEntries(some.map((item) => [item, {}]));
  for (const collect of [asArray, asObject]) {
    const slices = slicedFrame(eventWith(collect([])), items, collect);
    expect(slices.map((slice) => slice()).join('')).toBe(frame(eventWith(collect(items))));
  }
});

test('a short frame is sent at once, or in one message with the long one that it waited for', async () => {
  const [queue, reader] = [new FrameQueue(), receiver()];
  queue.add({ kind: 'news', slices: slicesOf('first'), to: [reader] });
  queue.add({ kind: 'pulse', slices: slicesOf('a', 'b', 'c'), to: [reader] });
  queue.add({ kind: 'news', slices: slicesOf(' last'), to: [reader] });
  expect([reader.got, queue.hasPulse]).toEqual([['first'], true]);
  await until('all is sent', () => queue.isEmpty);
  expect(reader.got).toEqual(['first', 'abc last']);
});

test('a watcher that joins a waiting snapshot gets what follows it, and nothing older', () => {
  const [queue, late] = [new FrameQueue(), receiver()];
  queue.add({ kind: 'pulse', slices: slicesOf('old', 'er'), to: [] });
  expect(queue.joinSnapshot(late)).toBe(false);
  queue.add({ kind: 'snapshot', slices: slicesOf('snap', 'shot'), to: [] });
  queue.add({ kind: 'news', slices: slicesOf(' change'), to: [] });
  expect(queue.joinSnapshot(late)).toBe(true);
  queue.flush();
  expect(late.got).toEqual(['snapshot change']);
});
