import { PeriodicCommits } from './periodic-commits.js';

const { jest } = import.meta as unknown as { jest: typeof globalThis.jest };

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

it('commits each partition that advanced once, and then keeps no timer', async () => {
  const calls: (readonly string[])[] = [];
  const commits = new PeriodicCommits<string>((partitions) => void calls.push(partitions));
  for (const partition of ['a', 'b', 'a']) commits.advanced(partition);
  await jest.advanceTimersByTimeAsync(1000);
  expect(calls).toEqual([['a', 'b']]);
  expect(jest.getTimerCount()).toBe(0);
});

it('waits for a slow commit, and repeats it with the next one if it fails', async () => {
  const calls: (readonly string[])[] = [];
  const first = Promise.withResolvers<void>();
  const commits = new PeriodicCommits<string>((some) => (calls.push(some) === 1 ? first.promise : undefined));
  commits.advanced('a');
  await jest.advanceTimersByTimeAsync(1000);
  commits.advanced('b');
  await jest.advanceTimersByTimeAsync(5000);
  expect(calls).toEqual([['a']]);
  first.reject(new Error('rebalancing'));
  await jest.advanceTimersByTimeAsync(5000);
  expect(calls).toEqual([['a'], ['b', 'a']]);
});
