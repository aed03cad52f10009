import { TestTimers } from '@muster/testing';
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

test('a query whose caller has gone does not run', async () => {
  const queue = new QueryQueue(1, 60_000);
  const [end, caller] = [Promise.withResolvers<void>(), new AbortController()];
  const begun: string[] = [];
  const run = (name: string, callerGone?: AbortSignal): Promise<unknown> =>
    queue.run(() => (begun.push(name), end.promise), callerGone);
  const runs = Promise.allSettled([run('first'), run('gives up', caller.signal), run('stays')]);
  caller.abort();
  end.resolve();
  await runs;
  await expect(run('has gone', caller.signal)).rejects.toMatchObject({ code: 'QUERIES_EXHAUSTED' });
  expect(begun).toEqual(['first', 'stays']);
});

describe('a queue that answers ten queries a second', () => {
  /** Sends queries at a steady rate. Returns how long each took to be answered or refused. */
  async function offer(count: number, everyMs: number): Promise<Record<'answeredMs' | 'refusedMs', number[]>> {
    const timers = new TestTimers();
    const queue = new QueryQueue(1, 30_000, timers);
    const outcomes = { answeredMs: [] as number[], refusedMs: [] as number[] };
    for (let sent = 0; sent < count; sent++) {
      const sentMs = timers.nowMs();
      void queue
        .run(() => timers.sleep(100))
        .then(
          () => outcomes.answeredMs.push(timers.nowMs() - sentMs),
          () => outcomes.refusedMs.push(timers.nowMs() - sentMs),
        );
      await timers.advance(everyMs);
    }
    await timers.advance(30_000);
    return outcomes;
  }

  test.each([25, 50])('goes on at that rate when it gets %i, and refuses most others at once', async (rate) => {
    const { answeredMs, refusedMs } = await offer(rate * 10, 1000 / rate);
    expect(answeredMs.length).toBeGreaterThanOrEqual(10 * 10);
    expect(Math.max(...answeredMs, ...refusedMs)).toBeLessThan(2500);
    expect(refusedMs.filter((ms) => ms === 0).length).toBeGreaterThan(refusedMs.length / 2);
  });

  test('answers all of a burst that takes ten seconds', async () => {
    expect((await offer(100, 5)).answeredMs).toHaveLength(100);
  });
});
