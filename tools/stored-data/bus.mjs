/** Writes an embedded bus file with all topics, each kind of record, expired records, and group offsets. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

const UNIX_MS = Date.UTC(2026, 10, 21, 14, 10, 25);
const HOUR_MS = 3_600_000;
const RULES = { tombstoneMs: HOUR_MS, compactAfterRecords: 5, dataBytesMax: 2 ** 31, groupMs: 168 * HOUR_MS };

export async function writeBus({ load, folder }, records) {
  const { RecordStore } = await load('libs/messaging/dist/embedded/record-store.js');
  const { forget } = await load('libs/messaging/dist/embedded/retention.js');
  const { placeOf } = await load('libs/messaging/dist/shared/partitioner.js');
  const { ALL_TOPICS } = await load('libs/contracts/dist/index.js');
  mkdirSync(join(folder, 'bus'));
  const file = join(folder, 'bus', 'bus.sqlite');
  const store = new RecordStore(file);
  for (const topic of ALL_TOPICS) store.createTopic(topic);
  // First some records that will expire, then all records.
  for (const [round, unixMs] of [UNIX_MS - 400 * HOUR_MS, UNIX_MS].entries())
    for (const [name, all] of Object.entries(records)) {
      const { partitions } = store.topics.get(name);
      const place = { topic: name, partitionCount: partitions.length };
      store.transaction(() => {
        for (const { key, value, headers } of round === 0 ? all.slice(0, 3) : all) {
          const text = Object.keys(headers).length === 0 ? null : JSON.stringify(headers);
          store.append(partitions[placeOf({ key }, place, () => 0)], { key, value, headers: text }, unixMs);
        }
      });
    }
  while (forget(store, RULES, UNIX_MS));
  const partitions = [...store.topics.values()].flatMap((topic) => topic.partitions);
  for (const at of partitions.filter(({ high }) => high > 0)) {
    store.commit('consumer', at, at.high - 1, UNIX_MS);
    store.commit('Prüfung 🚀', at, at.high, UNIX_MS);
  }
  store.close();
  return { bus: readBack(new RecordStore(file)) };
}

function readBack(store) {
  const topics = [...store.topics.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const found = topics.map(({ name, cleanup, retentionMs, partitions }) => ({
    name,
    cleanup,
    retentionMs,
    partitions: partitions.map((at) => ({
      low: at.low,
      high: at.high,
      committed: { consumer: store.committed('consumer', at), 'Prüfung 🚀': store.committed('Prüfung 🚀', at) },
      records: store.read(at, at.low, 10_000, 2 ** 30).map(({ value, headers, ...record }) => ({
        ...record,
        value: value === null ? null : textOf(value),
        headers: JSON.parse(headers ?? '{}'),
      })),
    })),
  }));
  store.close();
  return found;
}

/** Text where it is UTF-8, else the bytes. */
function textOf(value) {
  const bytes = Buffer.from(value);
  const text = bytes.toString('utf8');
  return Buffer.from(text).equals(bytes) ? text : { base64: bytes.toString('base64') };
}
