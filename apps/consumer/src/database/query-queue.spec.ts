import { QueryQueue } from './query-queue.js';

test('queries run in order, two at a time, also after one has failed', async () => {
  const queue = new QueryQueue(2, 60_000);
  const ends = Array.from({ length: 4 }, () => Promise.withResolvers<void>());
  const begun: number[] = [];
  const runs = ends.map(({ promise }, n) => queue.run(() => (begun.push(n), promise)));
  expect(begun).toEqual([0, 1]);
  ends[1]?.reject(new Error('failed'));
  await expect(runs[1]).rejects.toThrow('failed');
  expect(begun).toEqual([0, 1, 2]);
  for (const { resolve } of ends) resolve();
  await Promise.allSettled(runs);
  expect(begun).toEqual([0, 1, 2, 3]);
});

test('a query that waits too long, or behind too many, is refused and takes no turn', async () => {
  const queue = new QueryQueue(1, 1);
  const end = Promise.withResolvers<void>();
  const first = queue.run(() => end.promise);
  const refused = await Promise.allSettled(Array.from({ length: 300 }, () => queue.run(() => Promise.resolve())));
  expect(refused).toMatchObject(Array.from({ length: 300 }, () => ({ reason: { code: 'QUERIES_EXHAUSTED' } })));
  end.resolve();
  await first;
  expect(await queue.run(() => Promise.resolve('answer'))).toBe('answer');
});
