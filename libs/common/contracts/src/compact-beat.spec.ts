/** @slow */
import { damaged } from '@muster/testing';
import fc from 'fast-check';
import { anyBeat, sampleBeat, sampleReportingBeat } from '../testing/samples.js';
import {
  BeatDecoder,
  beatSchema,
  decodeBeat,
  decodeBeatJson,
  decodeBeatsJson,
  encodeBeat,
  encodeCompactBeat,
} from './index.js';

const sample = encodeCompactBeat(sampleBeat);
const described = (text: string): Uint8Array => Buffer.concat([sample.subarray(0, 74), Buffer.from(text)]);

function acquainted(): BeatDecoder {
  const decoder = new BeatDecoder();
  decoder.decode(sample);
  return decoder;
}

test.each([undefined, 300])('both forms give the same beat, whatever came before (memory: %s)', (lengthMax) => {
  const decoder = new BeatDecoder(lengthMax);
  fc.assert(
    fc.property(anyBeat, anyBeat, (first, other) => {
      const { seq, sentMonoMs, sentUnixMs, mainLagMs } = other;
      const vitals = { ...other.vitals, checks: first.vitals.checks };
      const next = { ...first, seq, sentMonoMs, sentUnixMs, mainLagMs, vitals };
      for (const beat of [first, next, { ...other, nodeId: first.nodeId }, sampleReportingBeat, sampleBeat]) {
        const expected = JSON.stringify(decodeBeat(encodeBeat(beat)));
        expect(JSON.stringify(decoder.decode(encodeCompactBeat(beat)))).toBe(expected);
        expect(JSON.stringify(decoder.decode(encodeBeat(beat)))).toBe(expected);
      }
    }),
  );
});

test('every number of a known member is checked like that of a stranger', () => {
  for (let at = 2; at < 74; at += 8)
    for (const value of [-1, 0, 0.5, 2, 2 ** 53, Infinity, NaN]) {
      const bytes = Buffer.from(sample);
      bytes.writeDoubleLE(value, at);
      expect(acquainted().decode(bytes)).toEqual(new BeatDecoder().decode(bytes));
    }
});

test('a cut record is refused, and a damaged one never gives an invalid beat', () => {
  for (let at = 0; at < sample.length; at++) {
    expect(acquainted().decode(sample.subarray(0, at)).kind).toBe('malformed');
    const decoded = acquainted().decode(sample.with(at, sample[at]! ^ 0x41));
    expect(decoded.kind !== 'ok' || beatSchema.safeParse(decoded.value).success).toBe(true);
  }
});

test.each([
  ['unknown-version', 'upgrade the reader first', sample.with(1, 2)],
  ['malformed', 'not a JSON array', described('{}')],
  ['malformed', 'incarnation', described('["a"]')],
  ['too-large', 'at most 131072', described(' '.repeat(131_072))],
])('a refusal names its cause: %s, %s', (kind, reason, bytes) => {
  expect(acquainted().decode(bytes)).toMatchObject({ kind, reason: expect.stringContaining(reason) });
});

describe('results and reports of gateways', () => {
  const peers = { members: 3, count: 150, failed: 0, latencyMs: 5 };
  const figures = { windowMs: 2000, count: 8, failed: 8, status: 500, latencyMs: 4, peers };
  const faulted = [{ nodeId: 'a', incarnation: 1, why: 'errors' as const, ...figures }];
  const checks = [{ name: 'db', ok: false, detail: '],{"count":', critical: true }];

  test('arrive whole in both forms, in any combination and order', () => {
    const decoder = new BeatDecoder();
    const count = fc.nat();
    const results = fc.record(
      { count, failed: count, status: fc.constant(503) },
      { requiredKeys: ['count', 'failed'] },
    );
    const optional = { results, faulted: fc.constant(faulted), unreached: fc.constant(sampleReportingBeat.unreached) };
    fc.assert(
      fc.property(fc.record(optional, { requiredKeys: [] }), (more) => {
        const beat = { ...sampleBeat, vitals: { ...sampleBeat.vitals, checks }, ...more };
        expect(decoder.decode(encodeCompactBeat(beat))).toEqual({ kind: 'ok', value: beat });
        expect(decoder.decode(encodeBeat(beat))).toEqual({ kind: 'ok', value: beat });
      }),
    );
  });

  test('leave a list where released readers expect the unreached members', () => {
    const bytes = encodeCompactBeat({ ...sampleBeat, results: { count: 1, failed: 0 } });
    expect((JSON.parse(Buffer.from(bytes.subarray(74)).toString()) as unknown[])[11]).toEqual([]);
  });

  test('are checked for a known member like for a stranger', () => {
    const bytes = encodeCompactBeat({ ...sampleBeat, results: { count: 12, failed: 3, status: 500 } });
    for (let at = bytes.length - 45; at < bytes.length; at++) {
      const decoder = new BeatDecoder();
      decoder.decode(bytes);
      const damaged = bytes.with(at, 0x2d);
      expect(decoder.decode(damaged)).toEqual(new BeatDecoder().decode(damaged));
    }
  });
});

test('a damaged beat of either form gives a valid beat or a short reason', () => {
  const samples = [sampleBeat, sampleReportingBeat].flatMap((beat) => [encodeBeat(beat), encodeCompactBeat(beat)]);
  const decoder = acquainted();
  fc.assert(
    fc.property(damaged(fc, ...samples), (bytes) => {
      const decoded = decoder.decode(bytes);
      return decoded.kind === 'ok' ? beatSchema.safeParse(decoded.value).success : decoded.reason.length < 4000;
    }),
    { numRuns: 3000 },
  );
});

test('the values of a beat are counted before they are built or described', () => {
  const faulted = Array.from({ length: 30_000 }, () => ({}));
  const refusal = { kind: 'too-large', reason: 'beat has more than 2000 values' };
  expect(decodeBeatJson({ ...sampleBeat, faulted })).toEqual(refusal);
  for (const bytes of [Buffer.from(JSON.stringify({ ...sampleBeat, faulted })), described(JSON.stringify([faulted]))])
    expect(acquainted().decode(bytes)).toEqual(refusal);
});

test('of many faulty beats in a request the first are explained, and valid ones behind them are taken', () => {
  const decoded = decodeBeatsJson([...Array<object>(21).fill({ ...sampleBeat, seq: 0 }), sampleReportingBeat]);
  expect(decoded.slice(19)).toMatchObject([
    { reason: expect.stringContaining('seq') },
    { reason: expect.stringContaining('first 20') },
    { kind: 'ok', value: sampleReportingBeat },
  ]);
});
