/**
 * A failure that a problem has explained opens and escalates nothing after its cause has ended, and that problem closes
 * within two minutes of good work. A loss of a few seconds that is over before its first message does not page, and
 * closes with its true duration.
 */
import type { SeededRandom } from '../../seeded-random.js';
import { ALWAYS_BUSY_PER_SECOND, computeReportSeconds } from '../allowances.js';
import { drawLoss, type Form, formatLoss, isHit, type Loss } from '../loss.js';
import { isSent, Play } from '../play.js';
import { generateSystem, pick } from '../system.js';
import { formatTime, type Outcome, type Property } from './property.js';

const LASTING_FORMS: readonly Form[] = ['failure', 'hanging', 'store-down', 'store-locked', 'store-locked'];
const BRIEF_FORMS: readonly Form[] = ['failure', 'store-down', 'store-down'];
const CLOSING_SECONDS = 120;
/** Good work has begun once so many pieces have succeeded, because a few show no repair if only a part has failed. */
const GOOD_PIECES = 10;
/** A duration is counted in steps of the heartbeats, at both of its ends. */
const DURATION_ERROR_SECONDS = 5;

export const checkRepair: Property = (seed, random) =>
  random.chance(0.3) ? checkBriefLoss(seed, random) : checkExplainedLoss(seed, random);

function checkExplainedLoss(seed: number, random: SeededRandom): Outcome {
  const system = generateSystem(seed, random, 0.5);
  const loss = drawLoss(random, system, LASTING_FORMS, 0.5);
  const play = new Play(system);
  if (isSent(play)) return { plays: [play], isApplied: false };
  play.lose(loss).runUntil(pick(random, [10, 20]));
  const repairedAt = pick(random, [40, 60, 90]);
  if (loss.names.length === 1 && random.chance(0.5)) keepClientsAway(play, loss, repairedAt + pick(random, [10, 40]));
  if (!isSent(play.runUntil(repairedAt))) return { plays: [play], isApplied: false };

  const knownAt = play.repair().now + computeReportSeconds(system, loss);
  const findDueAt = (): number => Math.max(knownAt, findGoodWorkAt(play, loss, repairedAt)) + CLOSING_SECONDS;
  play.runUntil(repairedAt + 3 * CLOSING_SECONDS, () => play.now >= findDueAt());
  const alarm = play.heard.find(
    ({ second, change, isPaging }) => second > knownAt && (change === 'opened' || isPaging),
  );
  const isOverdue = isSent(play) && play.now >= findDueAt();
  const fault = alarm
    ? `"${alarm.problem.title}" is ${alarm.change} ${formatTime(alarm.second)}`
    : isOverdue && `it is still open ${formatTime(play.now)}`;
  const violation = fault ? `${formatLoss(loss)} is repaired ${formatTime(repairedAt)}, but ${fault}` : undefined;
  return { plays: [play], isApplied: true, violation };
}

function keepClientsAway(play: Play, loss: Loss, until: number): void {
  play.changeTraffic({
    text: `the clients give up, and stay away until ${until} s`,
    seconds: until,
    factor: (operation, second) => Number(second >= until || !isHit(loss, operation)),
  });
}

/** Returns when each operation that has lost work has done good work again, or Infinity if one has not yet. */
function findGoodWorkAt({ truths }: Play, loss: Loss, repairedAt: number): number {
  const times = loss.names.map((name) => {
    let good = 0;
    const since = truths.filter(({ operation, from }) => operation.name === name && from >= repairedAt);
    return since.find(({ succeeded }) => (good += succeeded) >= GOOD_PIECES)?.until ?? Infinity;
  });
  return Math.max(...times);
}

function checkBriefLoss(seed: number, random: SeededRandom): Outcome {
  const system = generateSystem(seed, random, ALWAYS_BUSY_PER_SECOND);
  const loss = drawLoss(random, system, BRIEF_FORMS, 1);
  const seconds = 2;
  const play = new Play(system).lose(loss).runUntil(seconds).repair().runUntil(CLOSING_SECONDS);
  const heard = play.heard.filter(({ second }) => second > 0);
  const page = heard.find(({ isPaging }) => isPaging);
  const lastedSeconds = heard.flatMap(({ change, problem: { lastedMs, closedAtUnixMs = 0, openedAtUnixMs } }) =>
    change === 'closed' ? (lastedMs ?? closedAtUnixMs - openedAtUnixMs) / 1000 : [],
  );
  const untrue = lastedSeconds.find((lasted) => Math.abs(lasted - seconds) > DURATION_ERROR_SECONDS);
  const fault = page ? `it pages ${formatTime(page.second)}` : untrue !== undefined && `it has "lasted" ${untrue} s`;
  const violation = fault ? `${formatLoss(loss)} for ${seconds} s, but ${fault}` : undefined;
  return { plays: [play], isApplied: true, violation };
}
