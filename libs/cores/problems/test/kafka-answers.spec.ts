import type { CallReport, Failures } from '@muster/contracts';
import { World } from '../testing/world.js';

const KEY = 'dependency/kafka-1:9092';
const KAFKA = 'Kafka at kafka-1:9092';
const OF_TOPIC = `the topic paid in ${KAFKA}`;
const WELL: CallReport = { to: 'kafka://kafka-1:9092', n: 200, ms: 2 };

/** The sends to `paid` are few, and all others succeed. */
function refused(code: string, more: Partial<Failures> = {}): CallReport {
  const failures = { failed: 0, streak: 6, streakMs: 6000, lastMs: 0, class: 'remote', code, topic: 'paid', ...more };
  return { ...WELL, slow: 6, overdue: 1, failures };
}

const SILENT = refused('broker-silent', { class: 'timeout', broker: 'kafka-3:9092' });
const LOST: CallReport = {
  to: 'kafka://kafka-3:9092',
  n: 20,
  ms: 0,
  step: 'connect',
  failures: { failed: 20, streak: 20, streakMs: 6000, lastMs: 0, class: 'connect', code: 'ECONNREFUSED' },
};

class KafkaWorld extends World {
  constructor() {
    super();
    for (const service of ['shop', 'mails', 'audit']) {
      this.add(service, 1);
      this.send(service, WELL);
    }
    this.run(60);
  }

  send(service: string, ...calls: CallReport[]): void {
    const peers = { inbound: [], outbound: calls.map(({ to }) => ({ to, cluster: 'main' })) };
    this.report(`${service}-1`, { results: { count: 0, failed: 0, calls, peers } });
  }
}

function play(...calls: CallReport[]): KafkaWorld {
  const world = new KafkaWorld();
  world.send('shop', ...calls);
  world.run(10);
  return world;
}

test.each([
  ['UNKNOWN_TOPIC_OR_PARTITION', 'Kafka does not have the topic paid', 'Create the topic paid', OF_TOPIC],
  ['ERR__UNKNOWN_TOPIC', 'Kafka does not have the topic paid', 'Create the topic paid', OF_TOPIC],
  [
    'TOPIC_AUTHORIZATION_FAILED',
    'Kafka does not allow shop to write to the topic paid',
    'the Write permission',
    OF_TOPIC,
  ],
  ['MESSAGE_TOO_LARGE', 'Records for the topic paid are too large for Kafka', 'max.message.bytes', OF_TOPIC],
  ['LEADER_NOT_AVAILABLE', 'A partition of the topic paid has no leader in Kafka', '--unavailable-partitions', KAFKA],
  ['NOT_ENOUGH_REPLICAS', 'Kafka has too few in-sync replicas of the topic paid', 'min.insync.replicas', KAFKA],
  ['INVALID_RECORD', 'Kafka rejects the records for the topic paid as invalid', 'a key', OF_TOPIC],
  ['ERR_INVALID_RECORD', 'Kafka rejects the records for the topic paid as invalid', 'a key', OF_TOPIC],
  ['ERR_INVALID_MSG', 'Kafka rejects the records for the topic paid as corrupt', 'codec', OF_TOPIC],
  ['INVALID_TIMESTAMP', 'Kafka rejects the timestamps of the records for the topic paid', 'clock', OF_TOPIC],
  ['INVALID_TOPIC_EXCEPTION', 'Kafka does not accept the name of the topic paid', '249', OF_TOPIC],
  ['PRODUCER_FENCED', 'Kafka has fenced off the producer of shop for the topic paid', 'transactional id', OF_TOPIC],
  ['KAFKA_STORAGE_ERROR', 'Kafka cannot write the topic paid to its disk', 'disks', KAFKA],
])('%s for a minority of the sends reads "%s"', (code, title, step, name) => {
  const world = play(refused(code));
  expect(world.sent).toEqual([`opened ${KEY}`]);
  expect(world.open).toMatchObject([
    {
      title,
      severity: 'critical',
      fault: 'unavailable',
      cause: { kind: 'dependency', name, product: 'Kafka' },
      reason: expect.stringContaining(`returns ${code} for the topic paid, which has failed or blocked 6 sends`),
      advice: expect.stringContaining(step),
    },
  ]);
  expect(JSON.stringify(world.messages)).not.toMatch(/not responding|every broker/);
});

const KAFKAS_CODES = [
  'POLICY_VIOLATION',
  'UNSUPPORTED_COMPRESSION_TYPE',
  'CORRUPT_MESSAGE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  ...['CLUSTER', 'GROUP', 'TRANSACTIONAL_ID'].map((resource) => `${resource}_AUTHORIZATION_FAILED`),
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'NOT_COORDINATOR',
  'UNKNOWN_SERVER_ERROR',
  'KAFKA_ERROR_300',
];

test.each(KAFKAS_CODES.flatMap((code) => [code, `ERR_${code}`]))(
  'the answer %s is named with its topic, and neither all brokers nor the network are blamed',
  (code) => {
    const world = play(refused(code, { isRefusal: true }));
    expect(world.open).toMatchObject([
      {
        title: expect.stringContaining('the topic paid'),
        reason: expect.stringContaining(`returns ${code} for the topic paid`),
      },
    ]);
    expect(JSON.stringify(world.messages)).not.toMatch(/not responding|every broker|network/);
  },
);

test('the handler whose replies are too large is named', () => {
  const world = play(refused('MESSAGE_TOO_LARGE', { isRefusal: true, sentBy: 'handler of topic report' }));
  expect(world.open[0]?.reason).toContain('They come from the handler for topic report.');
});

test('an error of the client is not taken for an answer of Kafka', () => {
  const world = play(refused('KafkaJSRequestTimeoutError', { class: 'timeout', failed: 6 }));
  expect(world.open).toMatchObject([{ reason: expect.not.stringContaining('for the topic paid, which') }]);
});

test("a missing right keeps the fault `auth` where Confluent's client reports it", () => {
  const world = play(refused('ERR_TOPIC_AUTHORIZATION_FAILED', { class: 'auth' }));
  expect(world.open).toMatchObject([{ title: 'Kafka does not allow shop to write to the topic paid', fault: 'auth' }]);
});

test('one silent broker is blamed, and not the broker after which the cluster is named', () => {
  const [problem] = play(SILENT).open;
  expect(problem).toMatchObject({
    title: 'The Kafka broker at kafka-3:9092 is not responding',
    cause: { name: 'Kafka at kafka-3:9092' },
    fault: 'unavailable',
  });
  expect(`${problem?.reason} ${problem?.advice}`).not.toMatch(/kafka-1|every broker/);
});

test('overtaken sends name their topic, and say that Muster cannot say what is wrong', () => {
  expect(play(refused('overtaken', { class: 'timeout' })).open).toMatchObject([
    {
      title: 'Sends to the topic paid are blocked, while Kafka accepts other sends',
      reason: expect.stringContaining('Muster cannot say what is wrong'),
    },
  ]);
});

test('each change to another kind of answer is sent, and the problem closes when the sends succeed', () => {
  const world = play(refused('UNKNOWN_TOPIC_OR_PARTITION'));
  const codes = ['TOPIC_AUTHORIZATION_FAILED', 'MESSAGE_TOO_LARGE', 'LEADER_NOT_AVAILABLE', 'NOT_ENOUGH_REPLICAS'];
  for (const calls of [...codes.map((code) => refused(code)), SILENT, WELL]) {
    world.run(600);
    world.send('shop', calls);
  }
  world.run(60);
  expect(world.messages.map(({ notifications }) => notifications[0]?.problem.faultKind).slice(0, -1)).toEqual([
    'topic-missing',
    'topic-denied',
    'record-too-large',
    'no-leader',
    'too-few-replicas',
    'broker-silent',
  ]);
  expect(world.sent.at(-1)).toBe(`closed ${KEY}`);
});

test('two services with different answers are both described', () => {
  const world = play(refused('MESSAGE_TOO_LARGE'));
  world.send('mails', refused('UNKNOWN_TOPIC_OR_PARTITION', { topic: 'sent' }));
  world.run(10);
  expect(world.open[0]?.reason).toMatch(/topic sent, .* in mails.*Records for the topic paid are too large/);
});

test('a broker that refuses connections is blamed for the partition that it has left without a leader', () => {
  const world = play(refused('LEADER_NOT_AVAILABLE'), LOST);
  expect(world.open).toMatchObject([{ title: 'Kafka at kafka-3:9092 refuses connections', faultKind: 'unreachable' }]);
});

test('a refused topic of one service does not hide that Kafka has stopped answering the others', () => {
  const world = play(refused('MESSAGE_TOO_LARGE'));
  for (const service of ['mails', 'audit']) world.send(service, { ...WELL, n: 0, slow: 50, overdue: 50 });
  world.run(10);
  expect(world.open[0]?.title).not.toContain('too large');
  expect(world.open[0]?.advice).toContain('every broker');
});
