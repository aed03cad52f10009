/**
 * Checks the generated systems and their heartbeats, so that a broken property points at the product.
 *
 * @slow
 */
import { type Beat, beatSchema } from '@muster/contracts';
import { findProvenAt } from './allowances.js';
import type { Form, Loss } from './loss.js';
import { isPaged, Play } from './play.js';
import { readClaims } from './properties/truth.js';
import { simulateHarm } from './simulate-harm.js';
import type { Operation, System } from './system.js';

const ORDERS: Operation = { name: 'orders', method: 'GET', perSecond: 20, ms: 9, refusedShare: 0, refusedStatus: 404 };
const SYSTEM: System = {
  seed: 1,
  hops: ['gateway', 'shop', 'worker'].map((service) => ({
    service,
    memberCount: 1,
    hasHandlers: service === 'worker',
  })),
  operations: [ORDERS, { ...ORDERS, name: 'files' }],
  isWrapping: true,
  view: 'each',
  forwardsCredentials: false,
  bystanderCount: 0,
  burstTimesMax: 1,
  secondOfDay: 6 * 3600,
};

const makeLoss = (form: Form, share = 0.5): Loss => ({
  form,
  share,
  status: 400,
  evidence: undefined,
  names: ['orders'],
});

function playLoss(loss: Loss): { play: Play; beats: Beat[]; findResults: (service: string) => Beat['results'] } {
  const beats: Beat[] = [];
  const play = new Play(SYSTEM, (beat) => beats.push(beat)).lose(loss).runUntil(60);
  return { play, beats, findResults: (name) => beats.findLast(({ service }) => service === name)?.results };
}

const countLost = ({ truths }: Play): number => truths.reduce((sum, { lost }) => sum + lost, 0);

test.each<Form>(['failure', 'refusal', 'hanging', 'missing-reply', 'absent'])(
  'every heartbeat fits the contract while work is lost as %s',
  (form) => {
    const { beats } = playLoss(makeLoss(form, 1));
    expect(beats.flatMap((beat) => beatSchema.safeParse(beat).error?.issues ?? [])).toEqual([]);
  },
);

test('an error reply counts as refused at the handler and its caller, and not at a gateway that answers 200', () => {
  const { play, findResults } = playLoss(makeLoss('refusal'));
  const countRefused = (service: string): number => {
    const { refused = 0, unmatched = 0 } = findResults(service) ?? {};
    return refused - unmatched;
  };
  expect(['gateway', 'shop', 'worker'].map(countRefused)).toEqual([0, countLost(play), countLost(play)]);
});

test('a missing reply is a timeout of the call to the pattern, and no failure of the handler', () => {
  const { findResults } = playLoss(makeLoss('missing-reply'));
  expect(findResults('shop')?.calls?.[0]).toMatchObject({ to: 'msg-dest://orders', failures: { class: 'timeout' } });
  expect(findResults('worker')?.failed).toBe(0);
});

test('two plays of a seed lose the same requests in every form, and a larger loss contains the smaller one', () => {
  const listLost = (loss: Loss): number[] => playLoss(loss).play.truths.map(({ lost }) => lost);
  const half = listLost(makeLoss('failure'));
  expect(listLost(makeLoss('refusal'))).toEqual(half);
  expect(listLost(makeLoss('failure', 0.25)).filter((lost, at) => lost > half[at]!)).toEqual([]);
});

test('failures are proven at the twentieth, and refusals only once the successes are missing', () => {
  const findAt = (loss: Loss): number => findProvenAt(playLoss(loss).play, loss, ORDERS);
  expect(findAt(makeLoss('failure', 0.25))).toBeLessThan(10);
  expect(findAt(makeLoss('refusal', 0.25))).toBeGreaterThan(15);
  expect(findAt(makeLoss('refusal', 0.1))).toBe(Infinity);
});

test('the receiver is paged for an outage, and hears of its end', () => {
  const play = new Play({ ...SYSTEM, isWrapping: false }).lose(makeLoss('failure', 1)).runUntil(60, isPaged);
  expect(play.level).toBe('page');
  expect(play.repair().runUntil(300).level).toBe('nothing');
});

test('shares are read from percentages and from counts, but not from what is usual', () => {
  const claims = readClaims(
    'GET /a failed 300 of its last 1,200 requests: 25%, usually 2%, on 2 of 4 members (3 of 3 calling members)',
  );
  expect(claims.map(({ share }) => share)).toEqual([0.25, 0.25]);
});

test('the same seed is the same case', () => {
  expect(simulateHarm({ seed: 10, isTraced: true })).toEqual(simulateHarm({ seed: 10, isTraced: true }));
});
