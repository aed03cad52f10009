/** Draws the outcomes of one series, piece by piece, and changes their pace. The loss begins at second 0. */
import { deriveClientKey } from '@muster/counting';
import type { SeededRandom } from '../../seeded-random.js';
import { drawMagnitude, pick } from '../system.js';
import type { Piece } from './stage.js';

export interface Script {
  readonly text: string;
  readonly pieces: readonly Piece[];
  /** The mean rate of the pieces. */
  readonly perSecond: number;
  /** The rate of good work on other routes. */
  readonly browsingPerSecond: number;
}

/** A script ends with this many lost pieces. */
const LOST_COUNT = 60;
/** The calm time lasts at least this long, and holds at least this much work. */
const HISTORY = { seconds: 200, counts: [60, 150, 300] };
/** This share of the pieces comes from the client of the piece before. */
const RETURNING_SHARE = 0.15;

export function drawScript(random: SeededRandom, shares: readonly number[], perSecond: number): Script {
  const share = pick(random, shares);
  const historyCount = Math.max(pick(random, HISTORY.counts), Math.round(HISTORY.seconds * perSecond));
  const pieces: Piece[] = [];
  let [second, client] = [0, 0];
  const draw = (direction: number, lostShare: number): Piece => {
    second += direction * random.exponential(1 / perSecond);
    if (!random.chance(RETURNING_SHARE)) client = deriveClientKey(String(random.next()));
    return { second, client, isLost: random.chance(lostShare) };
  };
  while (pieces.length < historyCount) pieces.unshift(draw(-1, 0));
  second = 0;
  for (let lost = 0; lost < LOST_COUNT; lost += Number(pieces.at(-1)!.isLost)) pieces.push(draw(1, share));
  const browsingPerSecond = drawMagnitude(random, perSecond / 10, 3 * perSecond);
  const text = `${Math.round(100 * share)}% of ${perSecond} a second, after ${historyCount} good pieces`;
  return { text, pieces, perSecond, browsingPerSecond };
}

export const slowDown = (script: Script, times: number): Script => ({
  text: `${script.text}, ${times} times slower`,
  pieces: script.pieces.map((piece) => ({ ...piece, second: times * piece.second })),
  perSecond: script.perSecond / times,
  browsingPerSecond: script.browsingPerSecond / times,
});

/** Lets each `size` pieces come a second apart, up to the time of the last of them. */
export function gatherInBursts(script: Script, size: number): Script {
  const { pieces } = script;
  const onsetAt = pieces.findIndex(({ second }) => second >= 0);
  const gathered = pieces.map((piece, at) => {
    const lastAt = Math.min(pieces.length - 1, onsetAt + size * Math.floor((at - onsetAt) / size) + size - 1);
    return { ...piece, second: Math.max(piece.second, pieces[lastAt]!.second - (lastAt - at)) };
  });
  return { ...script, text: `${script.text}, in bursts of ${size}`, pieces: gathered };
}
