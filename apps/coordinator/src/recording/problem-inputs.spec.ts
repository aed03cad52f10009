import { createHash } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { ProblemInputs } from './problem-inputs.js';

const ALL = { fromMs: 0, untilMs: Infinity };
const noiseOf = (seed: number): string =>
  createHash('shake256', { outputLength: 200_000 }).update(String(seed)).digest('hex');

test('the pages of a recording hold every line once, in order, and none after an erasure', () => {
  const inputs = new ProblemInputs();
  const lines = Array.from({ length: 12 }, (_, at) => ({ kind: 'forget' as const, nodeIds: [noiseOf(at)] }));
  for (const line of lines) inputs.take(line);
  const pages = [inputs.page({ ...ALL, after: undefined })];
  for (const { next } of pages) if (next !== null) pages.push(inputs.page({ ...ALL, after: next }));
  const textOf = ({ chunks }: (typeof pages)[0]) =>
    chunks.map((one) => gunzipSync(Buffer.from(one, 'base64'))).join('');
  expect(pages.length).toBeGreaterThan(2);
  expect(pages.map(textOf).join('')).toBe(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  inputs.eraseRecording();
  const erased = inputs.page({ ...ALL, after: undefined });
  expect([textOf(erased), erased.recorderId === pages[0]?.recorderId]).toEqual(['', false]);
});
