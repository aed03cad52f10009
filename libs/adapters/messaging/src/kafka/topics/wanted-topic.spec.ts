import { HEARTBEATS_TOPIC, LOGS_TOPIC, MEMBERSHIP_TOPIC } from '@muster/contracts';
import {
  copiesFor,
  copiesToTry,
  createCommand,
  type ExistingTopic,
  missingSettings,
  remarksOn,
  replicasMissing,
  settingsFor,
  whyUnusable,
} from './wanted-topic.js';

const one = { addresses: 'kafka:9092', count: 1 };
const three = { addresses: 'a:9092,b:9092,c:9092', count: 3 };
const inherited = (value: string) => ({ value, isOwn: false });
const own = (value: string) => ({ value, isOwn: true });
const logs = (settings: ExistingTopic['settings'], facts: Partial<ExistingTopic> = {}): ExistingTopic => ({
  name: 'logs.records',
  partitionCount: 12,
  replicaCount: 1,
  settings,
  ...facts,
});
const asWanted = new Map([
  ['cleanup.policy', own('delete')],
  ['message.timestamp.type', own('LogAppendTime')],
]);

describe('a topic that is made', () => {
  it('survives the loss of a broker where there are three, and has what the brokers say elsewhere', () => {
    expect([copiesFor(three), copiesFor(one), copiesFor({ ...three, copies: 2 })]).toEqual([3, -1, 2]);
    expect(settingsFor(LOGS_TOPIC, 3)).toMatchObject({ 'min.insync.replicas': '2' });
    expect(settingsFor(LOGS_TOPIC, -1)).not.toHaveProperty('min.insync.replicas');
  });

  it('asks for three replicas also while brokers are down, and takes fewer only if it must', () => {
    expect(copiesToTry({ ...three, count: 2 })).toEqual([3, 2, -1]);
    expect(copiesToTry(one)).toEqual([3, -1]);
    expect(copiesToTry({ ...three, copies: 2 })).toEqual([2]);
  });

  it('takes records from machines with any clock, and keeps them packed as they came', () => {
    expect(settingsFor(HEARTBEATS_TOPIC, -1)).toEqual({
      'cleanup.policy': 'delete',
      'retention.ms': '3600000',
      'message.timestamp.type': 'LogAppendTime',
      'compression.type': 'producer',
    });
  });

  it('can be made by hand with one command', () => {
    expect(createCommand(MEMBERSHIP_TOPIC, three)).toBe(
      'kafka-topics.sh --bootstrap-server a:9092,b:9092,c:9092 --create --topic cluster.membership --partitions 1 --replication-factor 3' +
        ' --config cleanup.policy=compact --config message.timestamp.type=LogAppendTime --config compression.type=producer --config min.insync.replicas=2',
    );
  });
});

describe('a topic that exists', () => {
  it('gets what nobody set for it, and keeps what somebody did', () => {
    const open = logs(new Map([['message.timestamp.type', inherited('CreateTime')]]));
    expect(missingSettings(LOGS_TOPIC, open)).toEqual({ 'message.timestamp.type': 'LogAppendTime' });
    const chosen = logs(new Map([['message.timestamp.type', own('CreateTime')]]));
    expect(missingSettings(LOGS_TOPIC, chosen)).toEqual({});
    expect(remarksOn(LOGS_TOPIC, chosen, one)).toEqual([
      'its message.timestamp.type is CreateTime instead of LogAppendTime: kafka-configs.sh --bootstrap-server kafka:9092 --alter --topic logs.records --add-config message.timestamp.type=LogAppendTime',
    ]);
  });

  it.each([
    ['more partitions', logs(asWanted, { partitionCount: 24 }), one, []],
    [
      'fewer partitions',
      logs(asWanted, { partitionCount: 3 }),
      one,
      ['it has fewer partitions than usual (3 instead of 12)'],
    ],
    ['settings that nobody may read', logs(null), one, []],
  ])('with %s is used, and people are told what they may want to change', (_, existing, brokers, remarks) => {
    expect(remarksOn(LOGS_TOPIC, existing, brokers)).toEqual(
      remarks.map((remark) => expect.stringContaining(remark) as unknown),
    );
    expect(whyUnusable(LOGS_TOPIC, existing, brokers)).toBeNull();
  });

  it('lacks the replicas that the brokers could hold, unless fewer are configured', () => {
    const cases = [three, { ...three, count: 30 }, { ...three, count: 2 }, one, { ...three, copies: 1 }];
    expect(cases.map((brokers) => replicasMissing(1, brokers))).toEqual([2, 2, 1, 0, 0]);
  });

  it.each(['compact', 'compact,delete'])(
    'with cleanup %s is no place for records that are all to be kept',
    (cleanup) => {
      const existing = logs(new Map([['cleanup.policy', own(cleanup)]]));
      expect(whyUnusable(LOGS_TOPIC, existing, one)).toContain('--add-config cleanup.policy=delete');
      expect(whyUnusable({ ...MEMBERSHIP_TOPIC, name: 'logs.records' }, existing, one)).toBeNull();
    },
  );
});
