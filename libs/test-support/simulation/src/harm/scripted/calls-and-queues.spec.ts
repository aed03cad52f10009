/**
 * Stretch and Browsing only compare two plays, so they hold for a loss that is never sent. These cases say what is due.
 *
 * @slow
 */
import type { Work } from '../../member/work.js';
import { Receiver } from '../receiver.js';
import { simulateHarm } from '../simulate-harm.js';
import { CACHE, type Dependency, describeCaller, LOOKUP, PARTNER, STORE } from './calls.js';
import { JOB, NO_WORKERS, ORDER, WORKER, WORKERS } from './queue.js';
import { SHOP, Site } from './site.js';
import { TWINS } from './twins.js';

const STEP_SECONDS = 4;
const SAGA_STEP = { name: 'handler of topic order.paid', reads: 'order.paid' };

let site: Site;
let receiver: Receiver;
let now: number;

beforeEach(() => {
  [site, receiver, now] = [new Site(1, 0), new Receiver(), 0];
  site.deploy(SHOP, { memberCount: 1 }, now);
  play(1, () => []);
});

/** In each step, one new client or else `client` asks for the work. The worker gets the jobs. */
function play(stepCount: number, listWork: (at: number) => readonly Work[], client?: number): void {
  for (let at = 0; at < stepCount; at++) {
    const step = { from: now, until: (now += STEP_SECONDS) };
    for (const work of listWork(at))
      site.give(work === JOB ? WORKER : SHOP, work, step, client ?? site.random.nextInt(2 ** 31));
    site.browse(8, step);
    site.beat(step);
    site.evaluate(now);
  }
  receiver.listen(site.leader);
}

const listMessages = (): string[] =>
  receiver.heard.map(({ change, problem }) => (change === 'closed' ? change : `${problem.severity}: ${problem.title}`));

describe('a third of the calls fail, one in twelve seconds, and the work ends well', () => {
  function fail(dependency: Dependency, more: Partial<Work> = {}, client?: number): void {
    const [good, failed] = [describeCaller(dependency, 'good'), describeCaller(dependency, 'failed')];
    play(40, () => [{ ...good, ...more }]);
    play(45, (at) => [{ ...(at % 3 === 0 ? failed : good), ...more }], client);
  }

  test.each<[string, Dependency, Partial<Work>]>([
    ['critical: HTTP server at bank.example:443 returns 5xx errors', PARTNER, {}],
    ['critical: HTTP server at bank.example:443 returns 5xx errors', PARTNER, SAGA_STEP],
    ['critical: PostgreSQL at db:5432 is dropping connections', STORE, SAGA_STEP],
    ['warning: HTTP server at hints.example:443 returns 5xx errors', LOOKUP, {}],
    ['warning: Redis at cache:6379 is dropping connections', CACHE, {}],
  ])('one message comes, and the repair closes it: %s', (expected, dependency, more) => {
    fail(dependency, more);
    expect(listMessages()).toEqual([expected]);
    expect(receiver.heard[0]?.problem.reason).toMatch(/^1\d of [34]\d \w+ failed in shop within /);
    play(32, () => [{ ...describeCaller(dependency, 'good'), ...more }]);
    expect(listMessages()).toEqual([expected, 'closed']);
  });

  test('the writes of one client among many do not page', () => {
    fail(PARTNER, {}, 7);
    expect(listMessages()).toEqual([expect.stringMatching(/^warning/)]);
  });

  test('calls that succeed at the second attempt send nothing', () => {
    const [good, retried] = [describeCaller(PARTNER, 'good'), describeCaller(PARTNER, 'failed', 'good')];
    play(40, () => [good]);
    play(90, (at) => [at % 3 === 0 ? retried : good]);
    expect(listMessages()).toEqual([]);
  });
});

describe('orders come in bursts of four, a minute apart', () => {
  const inBursts =
    (...work: Work[]) =>
    (at: number): Work[] =>
      at % 15 === 0 ? Array.from({ length: 4 }, () => work).flat() : [];
  const LEFT = 'critical: worker has no consumers left, but messages are still being sent to it';

  beforeEach(() => {
    site.deploy(WORKER, WORKERS, now);
    play(90, inBursts(ORDER, JOB));
  });

  test.each([
    ['leaves', NO_WORKERS, LEFT],
    ['is replaced by a release that does not subscribe', { memberCount: 1, version: '1.1' }, LEFT],
    ['is replaced by one that takes no job', WORKERS, 'critical: worker has taken no job from the queue orders'],
  ])('if the worker %s, the third burst pages, and the first job that is taken ends that', (_, faulty, title) => {
    site.deploy(WORKER, faulty, now);
    play(30, inBursts(ORDER));
    expect(listMessages()).toEqual([]);
    play(90, inBursts(ORDER));
    expect(listMessages()).toEqual([expect.stringContaining(title)]);
    expect(receiver.heard[0]?.problem.reason).toMatch(/About 1\d messages from shop have not been taken/);
    site.deploy(WORKER, { ...WORKERS, version: '1.2' }, now);
    play(15, inBursts(ORDER, JOB));
    expect(listMessages().slice(1)).toEqual(['closed']);
  });

  test('a queue that is paused under its running worker sends nothing', () => {
    play(120, inBursts(ORDER));
    expect(listMessages()).toEqual([]);
  });

  test('the problem ends once the senders have given the queue up', () => {
    site.deploy(WORKER, NO_WORKERS, now);
    play(60, inBursts(ORDER));
    play(165, () => []);
    expect(listMessages()).toEqual([LEFT, 'closed']);
  });
});

test.each(TWINS.map((_, seed) => seed))('the harmless twin of seed %i sends no alarm', (seed) => {
  expect(simulateHarm({ seed, property: 'patience' }).violations).toEqual([]);
});

test('a sixth of the replies that go missing behind a success page, as they would as failures', () => {
  expect(simulateHarm({ seed: 920_021, property: 'disguise' })).toMatchObject({
    violations: [],
    counts: { disguise: 1 },
  });
});
