/** `muster backup` of one local cluster, and `muster restore` into a new one, while the producers of both send. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { BackupHead, StoredLog } from '@muster/contracts';
import { StartedCluster } from '../testing/started-cluster.js';

const SMALL = ['--coordinators', '1', '--producers', '1', '--rate', '200'];
const [old, fresh] = [new StartedCluster(SMALL), new StartedCluster(SMALL)];

function backUp(cluster: StartedCluster) {
  const file = join(cluster.cwd, 'saved.gz');
  expect(cluster.muster('backup', file)).toEqual({ code: 0, out: expect.stringContaining('Saved') });
  const text = gunzipSync(readFileSync(file)).toString();
  const lines = text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { database?: BackupHead; log?: StoredLog; event?: object });
  return {
    file,
    logs: lines.flatMap(({ log }) => log ?? []),
    events: lines.flatMap(({ event }) => event ?? []),
    readFromBus: Object.values(lines[0]?.database?.positions.logs ?? {}).reduce((a, b) => a + b, 0),
  };
}

test('the new cluster has the saved records, events and marks, and every record of its own', async () => {
  expect(old.muster('cordon', 'gateway-1').code).toBe(0);
  await old.eventually('several pages are stored', () => backUp(old).readFromBus > 2000, 90_000);
  const saved = backUp(old);
  expect(saved.logs.length).toBeGreaterThanOrEqual(saved.readFromBus);

  expect(fresh.muster('restore', saved.file, '--confirm', 'muster')).toEqual({
    code: 0,
    out: expect.stringContaining('Restored'),
  });
  await fresh.eventually('the mark is back', () => /cordon/i.test(fresh.muster('members').out), 60_000);
  await fresh.eventually('its own records are stored', () => backUp(fresh).readFromBus > 1000, 90_000);
  expect(fresh.muster('stop', 'producer-1').code).toBe(0);
  const isExact = ({ logs, readFromBus } = backUp(fresh)): boolean => logs.length === saved.logs.length + readFromBus;
  await fresh.eventually('each record is stored once', isExact, 60_000);

  const after = backUp(fresh);
  const ids = new Set(saved.logs.map(({ id }) => id));
  expect(after.logs.filter(({ id }) => ids.has(id))).toEqual(saved.logs);
  expect(after.events).toEqual(expect.arrayContaining(saved.events));
  expect(JSON.stringify(after.events)).not.toContain('restarted');
}, 300_000);
