/** The embedded bus on a disk that is slow, fails, or loses what was not synced. */
import { mkdirSync, readFileSync, statSync, fstatSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { HEARTBEATS_TOPIC, LOGS_TOPIC, type MessageBus, type TopicSpec } from '@muster/contracts';
import { failureOf, until } from '@muster/testing';
import { RecordStore } from '../src/embedded/record-store.js';
import type { EmbeddedBrokerOptions } from '../src/index.js';
import { type EmbeddedFixture, embeddedFixture } from '../testing/embedded-fixture.js';

let fixture: EmbeddedFixture;
let bus: MessageBus;
/** While `isHeld`, syncs do not end. */
const disk = { isHeld: false, held: [] as (() => void)[], syncs: 0 };

function releaseDisk(): void {
  disk.isHeld = false;
  for (const end of disk.held.splice(0)) end();
}

async function start(options: Partial<EmbeddedBrokerOptions> = {}, requestTimeoutMs = 30_000): Promise<void> {
  const syncFile = async (): Promise<void> => {
    disk.syncs++;
    if (disk.isHeld) await new Promise<void>((resolve) => disk.held.push(resolve));
  };
  fixture = await embeddedFixture({ syncFile, ...options });
  bus = fixture.connect({ clientId: 'test', requestTimeoutMs });
  await bus.ensureTopics([LOGS_TOPIC, HEARTBEATS_TOPIC]);
}

afterEach(async () => {
  releaseDisk();
  await bus.close();
  await fixture.close();
});

const publish = ({ name }: TopicSpec, value: string): Promise<void> =>
  bus.publish(name, [{ key: 'key', value: Buffer.from(value) }]);

async function reader({ name }: TopicSpec, group = name): Promise<string[]> {
  const seen: string[] = [];
  await bus.subscribe({
    topics: [name],
    group,
    from: 'earliest',
    onBatch: async ({ records }) => void seen.push(...records.map(({ value }) => Buffer.from(value ?? []).toString())),
  });
  return seen;
}

async function expectHeartbeatsToPass(seen: readonly string[], count: number): Promise<void> {
  const before = seen.length;
  for (let n = 0; n < count; n++) await publish(HEARTBEATS_TOPIC, `beat ${before + n}`);
  await until('the heartbeats arrive', () => seen.length >= before + count);
  expect(seen).toEqual(Array.from({ length: before + count }, (_, n) => `beat ${n}`));
}

test('records are neither acknowledged nor delivered before their sync, which they share; heartbeats pass them', async () => {
  await start();
  const [records, beats] = [await reader(LOGS_TOPIC), await reader(HEARTBEATS_TOPIC)];
  Object.assign(disk, { isHeld: true, syncs: 0 });
  let acknowledged = 0;
  for (let n = 0; n < 20; n++) {
    void publish(LOGS_TOPIC, `record ${n}`).then(() => acknowledged++);
    await expectHeartbeatsToPass(beats, 1);
  }
  expect([acknowledged, records]).toEqual([0, []]);
  releaseDisk();
  await until('all arrive', () => acknowledged === 20 && records.length === 20);
  expect(disk.syncs).toBe(2);
});

test('heartbeats pass during a checkpoint, and a reader that joins meanwhile gets them afterwards', async () => {
  await start({ checkpointBytes: 200_000 });
  const beats = await reader(HEARTBEATS_TOPIC);
  await expectHeartbeatsToPass(beats, 1);
  disk.isHeld = true;
  while (disk.held.length === 0) await expectHeartbeatsToPass(beats, 1);
  const late = await reader(HEARTBEATS_TOPIC, 'late');
  await expectHeartbeatsToPass(beats, 300);
  releaseDisk();
  await until('the late reader has caught up', () => late.length >= beats.length);
  expect(late).toEqual(beats);
});

test('a record that times out on the disk does not cut the connection that carries heartbeats', async () => {
  await start({}, 1000);
  const { sinceUnixMs } = bus.status();
  disk.isHeld = true;
  expect(await failureOf(publish(LOGS_TOPIC, 'slow'))).toMatchObject({ code: 'BUS_TIMEOUT' });
  await publish(HEARTBEATS_TOPIC, 'beat');
  expect(bus.status()).toMatchObject({ state: 'up', sinceUnixMs });
});

test('a broker that is stopped under its readers ends without an error', async () => {
  await start();
  await expectHeartbeatsToPass(await reader(HEARTBEATS_TOPIC), 1);
  await fixture.close();
  await until('the client notices', () => bus.status().state === 'down');
});

test('after a failed sync no record is acknowledged, even if later syncs succeed; heartbeats go on', async () => {
  let syncs = 0;
  await start({ syncFile: () => (syncs++ === 0 ? Promise.reject(new Error('EIO: i/o error')) : Promise.resolve()) });
  const beats = await reader(HEARTBEATS_TOPIC);
  await expectHeartbeatsToPass(beats, 1);
  for (const value of ['first', 'second']) await expect(publish(LOGS_TOPIC, value)).rejects.toThrow(/EIO.*restarted/);
  await expectHeartbeatsToPass(beats, 3);
});

test('whenever the power fails, and whichever file was written back by then, every acknowledged record is there', async () => {
  const ENDS = ['', '-wal'];
  const synced = new Map<string, Buffer>();
  const acknowledged: string[] = [];
  const current = (end: string): Buffer => readFileSync(fixture.dataFile + end);
  const problems: string[] = [];
  let cuts = 0;
  const cutPower = (writtenBack: string | null): void => {
    const file = join(dirname(fixture.dataFile), `cut-${cuts++}`, 'bus.db');
    mkdirSync(dirname(file));
    for (const end of ENDS) writeFileSync(file + end, end === writtenBack ? current(end) : (synced.get(end) ?? ''));
    const store = new RecordStore(file);
    const rows = store.db.prepare('SELECT CAST(value AS TEXT) AS text FROM record').all();
    const found = new Set(rows.map(({ text }) => text));
    const check = store.db.prepare('PRAGMA integrity_check').get()?.['integrity_check'];
    store.close();
    if (check !== 'ok' || !acknowledged.every((value) => found.has(value)))
      problems.push(`cut ${cuts}: ${String(check)}`);
  };
  let checkpoints = 0;
  const syncFile = async (descriptor: number): Promise<void> => {
    const end = fstatSync(descriptor).ino === statSync(fixture.dataFile).ino ? '' : '-wal';
    if (end === '') checkpoints++;
    const bytes = current(end);
    await nextTurn();
    if (synced.size > 0) for (const writtenBack of [null, ...ENDS]) cutPower(writtenBack);
    synced.set(end, bytes);
  };
  await start({ syncFile, checkpointBytes: 100_000 });
  for (const end of ENDS) synced.set(end, current(end));
  const send = async (sender: string): Promise<void> => {
    for (let n = 0; n < 8; n++) {
      const value = `${sender} ${n}`.padEnd(3000);
      await Promise.all([publish(LOGS_TOPIC, value), publish(HEARTBEATS_TOPIC, 'beat')]);
      acknowledged.push(value);
    }
  };
  await Promise.all(['a', 'b', 'c'].map(send));
  cutPower(null);
  expect(problems).toEqual([]);
  expect(checkpoints).toBeGreaterThan(1);
});
