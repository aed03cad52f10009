import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { Baselines } from '@muster/reports';
import { storedFile } from '@muster/testing';
import { BASELINES } from './baseline-file.js';

test('the baselines that commit 6ed1d30e wrote, which have no steadiness, open whole', async () => {
  const path = storedFile('6ed1d30e', 'baselines.gz');
  const [, ...lines] = gunzipSync(readFileSync(path)).toString('utf8').split('\n');
  const baselines = new Baselines();
  for (const stored of await BASELINES.read(path)) baselines.restore(stored, 0);
  expect(lines).toHaveLength(1);
  expect([...baselines.stored(0)]).toEqual(lines.map((line): unknown => JSON.parse(line)));
});
