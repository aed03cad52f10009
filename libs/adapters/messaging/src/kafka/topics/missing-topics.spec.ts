import { MEMBERSHIP_TOPIC } from '@muster/contracts';
import { TestTimers } from '@muster/testing';
import { MissingTopics } from './missing-topics.js';

function watching() {
  const timers = new TestTimers();
  const kafka = { isUp: true, hasTopic: true, mayCreate: true, preparedCount: 0 };
  const warnings: object[] = [];
  const topics = new MissingTopics({
    timers,
    logger: { debug: () => undefined, info: () => undefined, warn: (facts) => void warnings.push(facts) },
    exists: () => (kafka.isUp ? Promise.resolve(kafka.hasTopic) : Promise.reject(new Error('away'))),
    prepare: () => {
      if (!kafka.hasTopic && !kafka.mayCreate) return Promise.reject(new Error('Create it: kafka-topics.sh'));
      kafka.hasTopic = true;
      kafka.preparedCount += 1;
      return Promise.resolve();
    },
  });
  topics.watch([MEMBERSHIP_TOPIC]);
  return { timers, kafka, warnings, topics, isMissing: () => topics.byTopic().get(MEMBERSHIP_TOPIC.name) };
}

test('a deleted topic is reported at the next check, and created at the one after it', async () => {
  const { timers, kafka, isMissing } = watching();
  kafka.hasTopic = false;
  await timers.advance(15_000);
  expect([isMissing(), kafka.hasTopic]).toEqual([true, false]);
  await timers.advance(10_000);
  expect([isMissing(), kafka.hasTopic]).toEqual([false, true]);
});

test('a topic that may not be created stays reported, with one hint, until somebody creates it', async () => {
  const { timers, kafka, warnings, isMissing } = watching();
  Object.assign(kafka, { hasTopic: false, mayCreate: false });
  await timers.advance(300_000);
  expect(isMissing()).toBe(true);
  expect(warnings).toEqual([
    { topic: 'cluster.membership' },
    { topic: 'cluster.membership', error: 'Create it: kafka-topics.sh' },
  ]);
  kafka.hasTopic = true;
  await timers.advance(60_000);
  expect([isMissing(), kafka.preparedCount]).toEqual([false, 1]);
});

test('no topic counts as missing while Kafka is away, and the checks go on afterwards', async () => {
  const { timers, kafka, isMissing } = watching();
  Object.assign(kafka, { isUp: false, hasTopic: false });
  await timers.advance(65_000);
  expect(isMissing()).toBe(false);
  kafka.isUp = true;
  await timers.advance(10_000);
  expect(isMissing()).toBe(true);
});

test('nothing is created after closing', async () => {
  const { timers, kafka, topics } = watching();
  kafka.hasTopic = false;
  topics.close();
  await timers.advance(60_000);
  expect(kafka.hasTopic).toBe(false);
});
