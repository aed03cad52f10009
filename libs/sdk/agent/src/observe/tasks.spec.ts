import { handlerOfQueue } from '@muster/counting';
import { createCounter } from './process-counter.js';
import { Tasks } from './tasks.js';

const MAILS = { name: 'handler of queue mails' };
const REPORT = { name: 'job Reports.send' };
const HOUR_MS = 3_600_000;

function setUp() {
  let nowMs = 0;
  const routes = createCounter(true, 0).routes;
  const tasks = new Tasks(routes, () => nowMs);
  /** Lets time pass with a heartbeat each second, and returns the last report. */
  const after = (durationMs: number) => {
    for (const endMs = nowMs + durationMs; nowMs < endMs;) tasks.review((nowMs += 1000));
    return routes.report(nowMs);
  };
  const succeed = (count: number, durationMs = 0): void => {
    for (let done = 0; done < count; done++) {
      const task = tasks.begin(MAILS);
      after(durationMs);
      task.succeeded();
    }
  };
  return { tasks, after, succeed };
}

test('a quick handler that hangs is stuck after a minute, until it ends', () => {
  const { tasks, after, succeed } = setUp();
  succeed(20);
  const task = tasks.begin(MAILS);
  expect(after(9000)).toEqual([]);
  expect(after(50_000)[0]).not.toHaveProperty('isStuck');
  expect(after(1000)).toMatchObject([{ isStuck: true, total: 1, failures: { code: 'hung' } }]);
  task.succeeded();
  expect(after(1000)).toEqual([]);
});

test('a handler is stuck also if an earlier task has ended since it began to hang', () => {
  const { tasks, after, succeed } = setUp();
  succeed(20);
  const earlier = tasks.begin(MAILS);
  after(1000);
  tasks.begin(MAILS);
  after(14_000);
  earlier.succeeded();
  expect(after(60_000)).toMatchObject([{ isStuck: true }]);
});

test('a job whose runs always take long is not reported as hung', () => {
  const { tasks, after } = setUp();
  for (const durationMs of [HOUR_MS, 1.5 * HOUR_MS]) {
    const task = tasks.begin(MAILS);
    expect(after(durationMs)).toEqual([]);
    task.succeeded();
  }
});

test('one long job is not reported as hung while later jobs succeed', () => {
  const { tasks, after, succeed } = setUp();
  succeed(20);
  tasks.begin(MAILS);
  succeed(2, 1000);
  expect(after(HOUR_MS)).toEqual([]);
});

test('a job that has never ended yet counts as stuck once it reaches its time limit', () => {
  const { tasks, after } = setUp();
  tasks.begin({ ...REPORT, limitMs: 300_000 });
  expect(after(299_000)).toEqual([]);
  expect(after(1000)).toMatchObject([{ isStuck: true }]);
});

test('an hourly job is stuck from its third failure to its next success', () => {
  const { tasks, after } = setUp();
  const verdicts = [false, false, false, true].map((succeeds) => {
    if (succeeds) tasks.begin(REPORT).succeeded();
    else tasks.begin(REPORT).failed(new Error('sold out'));
    return after(HOUR_MS)[0]?.isStuck === true;
  });
  expect(verdicts).toEqual([false, false, true, false]);
});

test('a consumer has 15 s to subscribe again, from the return of its broker', () => {
  const { tasks, after } = setUp();
  const renewed = tasks.unsubscribed(MAILS.name, undefined, (nowMs) => nowMs <= HOUR_MS);
  expect(after(HOUR_MS + 14_000)).toEqual([]);
  expect(after(1000)).toMatchObject([{ isStuck: true, failures: { code: 'unsubscribed' } }]);
  expect(after(HOUR_MS)).toMatchObject([{ isStuck: true, total: 1 }]);
  renewed();
  expect(after(1000)).toEqual([]);
});

test('a lost subscription is still reported if a last delivered message succeeds afterwards', () => {
  const { tasks, after, succeed } = setUp();
  tasks.unsubscribed(MAILS.name);
  succeed(1, 20_000);
  expect(after(30_000)).toMatchObject([{ isStuck: true, failures: { code: 'unsubscribed' } }]);
});

test('an idle stream is reported neither as waiting nor as hung', () => {
  const { tasks, after, succeed } = setUp();
  succeed(20);
  tasks.begin(MAILS).isOpenEnded = true;
  expect([after(HOUR_MS), tasks.waiting(HOUR_MS)]).toEqual([[], []]);
});

test.each([
  ['ordinary names', handlerOfQueue('b2b-orders'), handlerOfQueue('i18n-sync'), /^handler of queue b2b-orders$/],
  ['masked names', handlerOfQueue('sync-83749201'), handlerOfQueue('sync-83749202'), /^handler of queue sync-…#\w{3}$/],
  ['one name', handlerOfQueue('mails', 'jane'), handlerOfQueue('mails', 'john'), /^handler of queue mails$/],
])('of two queues with %s, the healthy one does not hide the stuck one', (_, stuck, healthy, shown) => {
  const { tasks, after } = setUp();
  tasks.begin({ name: stuck }).succeeded();
  tasks.begin({ name: stuck });
  for (let second = 0; second < 70; second++) {
    after(1000);
    tasks.begin({ name: healthy }).succeeded();
  }
  expect(after(1000)).toMatchObject([{ route: expect.stringMatching(shown), isStuck: true }]);
});

test("a queue that hangs is not forgotten among a thousand customers' queues", () => {
  const { tasks, after, succeed } = setUp();
  succeed(1);
  tasks.begin(MAILS);
  for (let customer = 0; customer < 1000; customer++) {
    if (customer % 20 === 0) after(1000);
    tasks.begin({ name: handlerOfQueue(`sync-${83_749_201 + customer}`) }).succeeded();
  }
  expect(after(20_000)).toMatchObject([{ route: MAILS.name, isStuck: true }]);
});

test('open tasks are listed in the order of their beginning, whichever tasks have ended', () => {
  const { tasks, after } = setUp();
  const [first] = ['a', 'b', 'c', 'd'].map((name) => {
    after(1000);
    return tasks.begin({ name: `job ${name}` });
  });
  first?.succeeded();
  expect(tasks.waiting(Infinity).map(({ route }) => route)).toEqual(['job b', 'job c', 'job d']);
  expect(tasks.oldestStartMs()).toBe(2000);
});
