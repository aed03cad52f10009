/** Sample bus records of every format, topic and kind. */
import { expectAll } from './kinds.mjs';
import { commandReaderOf, liveThrough, Proposer, RULES } from './membership.mjs';

const UNIX_MS = Date.UTC(2026, 10, 21, 14, 10, 25);
const TEXTS = ['all is well', 'Grüße, 你好 🌍', 'two\nlines and a \u0000 NUL', `it's "quoted" \\ <b>&amp;</b> $1 %s`];
const ATTRIBUTES = [{}, { user: 'ada', 'Straße 🚏': '' }, { bytes: 1.5e-7, ok: false, nothing: null }, { zahl: -0.1 }];

/** Lists of `{key, value, headers}` by topic. `load` imports a file of the release. */
export async function recordsOf(load) {
  const contracts = await load('libs/contracts/dist/index.js');
  const { HEARTBEATS_TOPIC, LOGS_TOPIC, MEMBERSHIP_TOPIC, EVENTS_TOPIC } = contracts;
  const { events, members } = await history(load, contracts);
  const plain = (key, value) => ({ key, value, headers: {} });
  const records = {
    [HEARTBEATS_TOPIC.name]: beats().map((beat) => plain(beat.nodeId, contracts.encodeBeat(beat))),
    [MEMBERSHIP_TOPIC.name]: [
      ...members.map((member) => plain(member.nodeId, contracts.encodeMember(member))),
      plain('a-forgotten', null),
    ],
    [EVENTS_TOPIC.name]: events.map((event) => plain(event.subject, contracts.encodeClusterEvent(event))),
    [LOGS_TOPIC.name]: logs(contracts).map((log, at) => plain(at === 0 ? null : log.source, contracts.encodeLog(log))),
  };
  return { ...records, ...(await deadLetters(load, contracts, records)) };
}

async function history(load, { MEMBER_STATUSES, BRAKE_STEPS }) {
  const { Membership } = await load('libs/membership/dist/index.js');
  const { clusterEvent } = await load(
    'libs/cluster-api/dist/events/cluster-events.js',
    'libs/registry/dist/told/cluster-events.js',
    'apps/coordinator/dist/publishing/cluster-events.js',
  );
  const membership = new Membership(RULES);
  const read = await commandReaderOf(load);
  let index = 0;
  const proposer = new Proposer((command) =>
    membership.apply({ index: (index += 1), term: 2, command: read(command) }),
  );
  proposer.term = 2;
  liveThrough(proposer, 'a');
  const events = membership
    .changesAfter(0, Number.MAX_SAFE_INTEGER)
    .flatMap((change) => clusterEvent('muster', change) ?? []);
  const types = new Set(events.map(({ type }) => type.split('.').at(-2)));
  expectAll('events', [...MEMBER_STATUSES.map((status) => status.toLowerCase()), 'updated', ...BRAKE_STEPS], types);
  return { events, members: [...membership.all()].map(({ record }) => record) };
}

function beats() {
  return ['running', 'leaving', 'left'].map((state, at) => ({
    v: 1,
    nodeId: `producer-${at}`,
    incarnation: 1_800_000_000_000_000 + at,
    seq: at + 1,
    sentMonoMs: 1000.25 * at,
    sentUnixMs: UNIX_MS + at,
    intervalMs: 1000,
    state,
    service: 'producer',
    zone: 'zürich-1',
    tags: at === 0 ? {} : { Grüße: '你好 🌍' },
    resources: { cores: 0.5, memoryBytes: 268_435_456 },
    httpUrl: at === 0 ? null : 'http://10.0.0.9:8082',
    probeUrl: at === 0 ? null : 'tcp://[fd00::9]:40123',
    mainLagMs: at * 12.5,
    vitals: {
      cpuProcess: 0.25,
      cpuHost: 1,
      memory: 0.5,
      eventLoopDelayMs: 1.75,
      errorRate: 0,
      checks:
        at === 0
          ? []
          : [
              { name: 'disk', ok: false, detail: 'nur noch 3 % frei' },
              { name: 'bus', ok: true },
            ],
    },
  }));
}

function logs({ LOG_LEVELS }) {
  return TEXTS.flatMap((message, text) =>
    LOG_LEVELS.map((level, at) => ({
      v: 1,
      id: `01900000-0000-7000-8000-${String(text * 100 + at).padStart(12, '0')}`,
      timeUnixMs: UNIX_MS + text * 1000 + at,
      level,
      service: at % 2 === 0 ? 'orders' : 'billing',
      source: `host-${at}/Größe.log`,
      producerId: 'producer-1',
      message,
      attributes: ATTRIBUTES[text],
    })),
  );
}

async function deadLetters(load, { deadLetterTopic }, records) {
  const { deadLetterRecord, withoutValue } = await load('libs/messaging/dist/shared/dead-letter.js');
  return Object.fromEntries(
    Object.keys(records).map((topic) => {
      const bad = { key: 'Schlüssel', value: Uint8Array.of(0xff, 0, 0x7b), headers: { trace: 'ä🚀' }, offset: 7n };
      const letter = deadLetterRecord({ topic, partition: 0 }, bad, `${topic} is not JSON in UTF-8`, UNIX_MS);
      return [deadLetterTopic(topic).name, [letter, withoutValue(letter)]];
    }),
  );
}
