import type { FoundMark, Mark } from '../kafka/kafka-marks.js';
import { OPEN, type Verdict } from '../shared/gate.js';
import { UNDECIDED } from './owner-rules.js';
import { ProducerClaim } from './producer-claim.js';

const logger = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

/** Judges five times a second, and returns the second in which the producer may first publish. */
async function play(kafka: 'keeps' | 'forgets' | 'fails', seconds: number, first: Verdict = UNDECIDED) {
  let [found, verdict, nowMs, writes]: [FoundMark, Verdict, number, number] = ['none', first, 0, 0];
  let openAtS: number | null = null;
  const write = async (mark: Mark): Promise<boolean> => {
    writes++;
    if (kafka === 'fails') throw new Error('unknown topic');
    if (kafka === 'keeps') found = mark;
    return true;
  };
  const claim = new ProducerClaim({ write, cluster: 'shop', logger, nowMs: () => nowMs });
  for (; nowMs < seconds * 1000; nowMs += 200) {
    verdict = (await claim.judge(found, 'gateways.shop', verdict)) ?? OPEN;
    if (verdict.state === 'open') openAtS ??= nowMs / 1000;
  }
  return { openAtS, writes };
}

test('a first producer waits until other consumers have seen its mark, and renews it every ten minutes', async () => {
  expect(await play('keeps', 1500)).toEqual({ openAtS: 4, writes: 3 });
});

test.each(['forgets', 'fails'] as const)('a Kafka that %s marks can still be used', async (kafka) => {
  expect((await play(kafka, 10)).openAtS).toBe(4);
});

test('a producer that works already is not interrupted, and one that was refused does not race the owner', async () => {
  expect(await play('keeps', 10, OPEN)).toEqual({ openAtS: 0, writes: 1 });
  expect(await play('keeps', 10, { state: 'refused', reason: 'earlier' })).toEqual({ openAtS: null, writes: 0 });
});
