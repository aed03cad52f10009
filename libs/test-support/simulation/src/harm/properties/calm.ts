/**
 * A problem pages once for each cause, and does not alternate between critical and warning while that cause lasts. It is
 * titled by what is new, and not by an error that has always been there.
 */
import type { SeededRandom } from '../../seeded-random.js';
import type { TrafficChange } from '../harmless.js';
import { drawLoss, type Form, formatLoss, type Loss } from '../loss.js';
import { type Heard, Play } from '../play.js';
import { drawMagnitude, generateSystem, pick, type System } from '../system.js';
import { formatTime, type Property } from './property.js';

const FORMS: readonly Form[] = ['failure', 'failure', 'failure', 'store-down', 'hanging', 'refusal'];
const LOSS_SECONDS = 600;
const OLD_STATUS = 501;
const OLD_ERROR = new RegExp(`${OLD_STATUS}|POST /\\*`);
const VISIT_SECONDS = 30;

export const checkCalm: Property = (seed, random) => {
  const drawn = generateSystem(seed, random);
  // Chance moves the figures of a quiet service most.
  const scale = pick(random, [0.03, 0.1, 0.3]);
  const operations = drawn.operations.map((operation, at) => ({
    ...operation,
    perSecond: Math.max(at === 0 ? 0.1 : 0, Number((scale * operation.perSecond).toPrecision(2))),
  }));
  const system = {
    ...drawn,
    operations,
    transport: pick(random.fork('transport'), ['tcp', 'kafka', 'redis'] as const),
  };
  const loss = narrowToOneCause(drawLoss(random, system, FORMS, 0.25), system);
  const play = new Play(system);
  if (random.chance(0.6)) play.changeTraffic(drawStrays(random)).runUntil(pick(random, [400, 600]));
  const from = play.now;
  play.lose(loss).runUntil(from + LOSS_SECONDS);

  const heard = play.heard.filter(({ second }) => second > from);
  const fault = findSecondPage(heard) ?? findOldTitle(heard);
  return { plays: [play], isApplied: heard.length > 0, violation: fault && `${formatLoss(loss)}, but ${fault}` };
};

/** Each operation has a bug of its own, whereas a store refuses the connections of all. */
function narrowToOneCause(loss: Loss, { operations }: System): Loss {
  const count = loss.form === 'store-down' ? Infinity : 1;
  return { ...loss, names: operations.slice(0, count).map(({ name }) => name) };
}

/** Now and then a client posts several times to a path that no route takes. */
function drawStrays(random: SeededRandom): TrafficChange {
  const [everySeconds, perSecond] = [pick(random, [120, 180, 300]), drawMagnitude(random, 0.05, 0.3)];
  return {
    text: `every ${everySeconds} s, a client gets ${OLD_STATUS} for ${perSecond} stray requests a second`,
    seconds: Infinity,
    clientCount: 1,
    extras: (second) => (second % everySeconds < VISIT_SECONDS ? [{ status: OLD_STATUS, perSecond }] : []),
  };
}

function findSecondPage(heard: readonly Heard[]): string | undefined {
  const [first, second] = heard.filter(({ isPaging }) => isPaging);
  return first && second && `it pages ${formatTime(first.second)}, and again ${formatTime(second.second)}`;
}

function findOldTitle(heard: readonly Heard[]): string | undefined {
  const page = heard.find(({ isPaging, problem }) => isPaging && OLD_ERROR.test(problem.title));
  return page && `its page ${formatTime(page.second)} is "${page.problem.title}"`;
}
