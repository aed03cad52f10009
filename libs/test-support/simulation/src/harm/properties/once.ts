/**
 * A lost piece belongs to one problem, and is counted once in its totals, however callers and clients mix. So the totals
 * of all closed problems add up to the requests that clients have lost, within a tenth.
 */
import { MixedCallers } from '../mixed-callers.js';
import { pick } from '../system.js';
import type { Property } from './property.js';

const TOTAL_ERROR = 0.1;
const CLOSED_SECONDS_MAX = 200;

export const checkOnce: Property = (seed, random) => {
  const play = new MixedCallers(seed, random);
  const seconds = pick(random, [30, 60, 90]);
  play.runUntil(seconds).repair();
  play.runUntil(seconds + CLOSED_SECONDS_MAX, () => (play.heard.at(-1)?.level ?? 'nothing') === 'nothing');
  const closings = play.heard.filter(({ change, problem }) => change === 'closed' && problem.partOf === undefined);
  const totals = closings.map(({ problem }) => problem.lostWork);
  const count = totals.reduce((sum, total) => sum + (total?.count ?? 0), 0);
  const isTrue = Math.abs(count - play.lost) <= TOTAL_ERROR * play.lost;
  const violation = isTrue ? undefined : `${play.lost} requests failed, but the totals are ${JSON.stringify(totals)}`;
  return { plays: [play], isApplied: play.heard.length > 0, violation: play.heard.length > 0 ? violation : undefined };
};
