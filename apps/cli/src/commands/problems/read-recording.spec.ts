import { Readable } from 'node:stream';
import { replayRecording } from './read-recording.js';

const settings = { receiver: 'r', closeAfterMs: 30_000, waitMs: 5000, repeatMs: 3_600_000 };
const header = { kind: 'muster-recording', format: 1, key: '', openedAtUnixMs: 1, hasTexts: true, settings };

function replay(line: object): Promise<unknown> {
  const text = [header, line, { kind: 'end' }].map((part) => JSON.stringify(part)).join('\n');
  return replayRecording(Readable.from([Buffer.from(text)]), 'it', { isGzip: false });
}

test('a recording may begin with the baselines that a coordinator has restored', async () => {
  const load = { n: 0, ms: 0, busyMs: 0, spanMs: 0, cpuMs: 0, runQueueMs: 0, gcMs: 0, counts: [] };
  const stored = { service: 'shop', learnedMs: 60_000, load, series: [] };
  await expect(replay({ kind: 'baselines', nowMs: 5, stored })).resolves.toBeNull();
});

test.each(['weather', 'constructor', 'muster-recording'])('a later line of the kind %s is damage', async (kind) => {
  await expect(replay({ kind })).rejects.toThrow('it is damaged at line 2');
});
