import { ConsumerJudge, type ConsumerState, type FetchWatch, POLL_INSIDE_MS } from './consumer-judge.js';

const AT = { topic: 'orders', partition: 3 };

function consumer(fetches: FetchWatch = 'reported', toleranceMs = 0) {
  const judge = new ConsumerJudge(fetches, toleranceMs);
  judge.group = 'billing';
  judge.assigned([AT]);
  let nowMs = 0;
  const after = (seconds: number, meanwhile?: () => void): ConsumerState => {
    for (const endMs = nowMs + seconds * 1000; nowMs < endMs; nowMs += POLL_INSIDE_MS) {
      meanwhile?.();
      judge.poll(nowMs);
    }
    return judge.poll(nowMs);
  };
  return { judge, after, work: judge.partition(AT.topic, AT.partition) };
}

test('a handler that hangs is named with partition, offset and what waits, until it returns', () => {
  const { work, after } = consumer();
  work.endOffset = 4311;
  work.started(100, 1);
  expect(after(6).state).toBe('working');
  expect(after(6)).toEqual({
    state: 'stuck',
    cause: 'hanging',
    verdict: {
      kind: 'hanging',
      group: 'billing',
      topic: 'orders',
      partition: 3,
      offset: 100,
      stillMs: 12_000,
      waiting: 4211,
    },
  });
  work.finished(100);
  expect(after(1).state).toBe('flowing');
});

test('it goes on hanging when the partition is taken away, or the brokers go', () => {
  const { judge, work, after } = consumer();
  work.started(0, 1);
  after(7);
  judge.assigned([]);
  judge.brokers('away');
  expect(after(1)).toMatchObject({ cause: 'hanging' });
});

test('a slow handler is reported once and then known; a long hang teaches little', () => {
  const { work, after } = consumer();
  const handle = (seconds: number): string => {
    work.started(0, 1);
    const { state } = after(seconds);
    work.finished(0);
    after(1);
    return state;
  };
  expect([15, 15, 3600, 200].map(handle)).toEqual(['stuck', 'working', 'stuck', 'stuck']);
});

test.each([
  ['patienceMs', 60_000, 1],
  ['the size of a batch', 0, 200],
])('%s gives a handler time', (_, toleranceMs, records) => {
  const { work, after } = consumer('reported', toleranceMs);
  work.started(0, records);
  expect([after(55).state, after(10).state]).toEqual(['working', 'stuck']);
});

test('a record that keeps failing is named through restarts and repeats of earlier records', () => {
  const { judge, work, after } = consumer();
  const attempt = (): void => {
    judge.assigned([AT]);
    work.finished(6);
    work.started(7, 1);
    work.failed('no such customer');
    judge.joining();
  };
  expect(after(7, attempt)).toMatchObject({
    verdict: { kind: 'failing', offset: 7, count: 14, error: 'no such customer' },
  });
  judge.assigned([AT]);
  work.finished(7);
  expect(after(1).state).toBe('flowing');
});

test('a handler that pauses its partition after an error, or asks to be called later, is not stuck', () => {
  const { judge, work, after } = consumer('unwatched');
  judge.paused([AT]);
  work.failed('busy');
  expect(after(600).state).toBe('paused');
  judge.paused([]);
  expect(after(60, () => work.postponed()).state).toBe('waiting');
});

test.each([
  ['long pauses', (judge: ConsumerJudge) => judge.paused([AT]), 300],
  ['the loss of the partition', (judge: ConsumerJudge) => judge.assigned([]), 10],
])('a record that keeps failing is named through %s', (_, between, seconds) => {
  const { judge, after } = consumer('unwatched');
  const attempt = (): ConsumerState => {
    between(judge);
    after(seconds);
    judge.assigned([AT]);
    judge.paused([]);
    const work = judge.partition(AT.topic, AT.partition);
    work.started(10, 1);
    work.failed('no such customer');
    return after(1);
  };
  expect([attempt(), attempt(), attempt()]).toMatchObject([
    { state: 'idle' },
    { state: 'idle' },
    { verdict: { kind: 'failing', offset: 10, count: 3, error: 'no such customer' } },
  ]);
  expect(judge.needsRestart).toBe(false);
});

test('a partition that comes back is not blamed for a record that another member may have passed', () => {
  const { judge, work, after } = consumer('unwatched');
  work.started(10, 1);
  expect(after(7, () => work.failed('busy')).state).toBe('stuck');
  judge.assigned([]);
  expect(after(1).state).toBe('idle');
  judge.assigned([AT]);
  expect(after(10).state).toBe('idle');
});

test('a handler that succeeds and seeks back is stuck until it reads something new', () => {
  const { work, after } = consumer('unwatched');
  const read = (...offsets: number[]): void => {
    for (const offset of offsets) {
      work.started(offset, 1);
      work.finished(offset);
    }
  };
  expect(after(8, () => read(10, 11))).toMatchObject({
    cause: 'failing',
    verdict: { kind: 'repeating', offset: 10, count: 15 },
  });
  read(12);
  expect(after(1).state).toBe('flowing');
});

test('records that are read again after rebalances are no repetition', () => {
  const { judge, work, after } = consumer('unwatched');
  const rebalance = (): void => {
    judge.joining();
    judge.assigned([AT]);
    work.started(10, 1);
    work.finished(10);
  };
  expect(after(60, rebalance).state).toBe('flowing');
});

test('a restart cures a hang, also beside a record that fails, but not while the brokers are away', () => {
  const { judge, work, after } = consumer();
  judge.partition('orders', 4).started(0, 1);
  expect(after(7, () => work.failed('no such customer'))).toMatchObject({ cause: 'hanging' });
  expect([judge.needsRestart, judge.needsBrokerCheck]).toEqual([true, true]);
  judge.brokers('away');
  expect([after(1).state, judge.needsRestart]).toEqual(['stuck', false]);
});

test('a crash names the record that caused it, and needs a restart', () => {
  const { judge, work, after } = consumer();
  work.started(7, 1);
  work.failed('x is null');
  judge.crashed('x is null');
  expect(after(600)).toMatchObject({
    cause: 'crashed',
    verdict: { kind: 'crashed', error: 'x is null', record: { topic: 'orders', partition: 3, offset: 7 } },
  });
  expect(judge.needsRestart).toBe(true);
});

test('a restart does not help a consumer that lacks a codec', () => {
  const { judge, after } = consumer();
  judge.crashed('KafkaJSNotImplemented', 'Snappy');
  expect(after(1)).toMatchObject({ verdict: { kind: 'no-codec', codec: 'Snappy' } });
  expect(judge.needsRestart).toBe(false);
});

test('fetches that end are the fault of the consumer only while brokers answer', () => {
  const { judge, after } = consumer();
  expect([after(60, () => judge.fetched()).state, judge.needsBrokerCheck]).toEqual(['idle', false]);
  expect(after(60, () => judge.brokers('rebalancing')).state).toBe('idle');
  expect(after(600, () => judge.needsBrokerCheck && judge.brokers('away')).state).toBe('waiting');
  expect(after(50).state).toBe('waiting');
  expect(after(15)).toMatchObject({ cause: 'not-fetching' });
});

test.each([
  [11, 'idle'],
  [12, 'stuck'],
])('a client that reports no fetches and is done with offset 9 of %i is %s', (endOffset, state) => {
  const { work, after } = consumer('inferred');
  work.endOffset = endOffset;
  work.finished(9);
  expect(after(12).state).toBe(state);
});

test('a clock that jumps makes nobody stuck', () => {
  const { judge, work } = consumer();
  work.started(0, 1);
  expect([0, 3_600_000, 0].map((nowMs) => judge.poll(nowMs).state)).toEqual(['working', 'working', 'working']);
});

test.each([
  ['is stuck until it gets past it', 27_000, 'stuck'],
  ['is not stuck if the group has only rebalanced', 0, 'working'],
  ['is not stuck if its session was lost for another reason', 57_000, 'working'],
])('a consumer that repeats a slow record after it has joined again %s', (_, evictedAfterMs, state) => {
  const { judge, work, after } = consumer();
  work.started(7, 1);
  for (let round = 0; round < 2; round++) {
    after(34);
    work.finished(7);
    judge.joining();
    after(3);
    judge.assigned([AT]);
    if (evictedAfterMs > 0) judge.evicted(evictedAfterMs);
    work.started(7, 1);
    expect(after(1).state).toBe(state);
  }
  work.finished(7);
  expect(after(1).state).toBe('flowing');
});
