/**
 * Repair, Once and Calm for calls and queues: a loss is one problem, which pages at most once, opens and escalates
 * nothing after its repair, and closes within two minutes of good work.
 */
import { drawCalls } from '../scripted/calls.js';
import { drawQueue } from '../scripted/queue.js';
import { drawScript, type Script } from '../scripted/script.js';
import { ScriptedPlay } from '../scripted/scripted-play.js';
import { drawMagnitude, pick } from '../system.js';
import { formatTime, type Property } from './property.js';

/** Calls are reported every 10 s, a notification waits 5 s for others, and a step takes up to 5 s. */
const REPORT_SECONDS = 20;
const CLOSING_SECONDS = 120;
/** Good work has begun once this many more pieces would have been lost. */
const SPARED_PIECES = 10;

export const checkEpisode: Property = (seed, random) => {
  const setting = (seed % 3 === 0 ? drawQueue : drawCalls)(seed, random);
  const drawn = drawScript(random, setting.shares, drawMagnitude(random, 0.05, 1));
  const lostCount = pick(random, [15, 20, 30]);
  const repairedAt = drawn.pieces.filter(({ isLost }) => isLost)[lostCount]!.second;
  const goodAt = drawn.pieces.filter(({ isLost }) => isLost)[lostCount + SPARED_PIECES]!.second;
  const pieces = drawn.pieces.map((piece) => (piece.second < repairedAt ? piece : { ...piece, isLost: false }));
  const script: Script = { ...drawn, pieces, text: `${drawn.text}, repaired ${formatTime(repairedAt)}` };
  const play = new ScriptedPlay(setting, script);
  play.runUntil(goodAt + CLOSING_SECONDS);
  const fault = findFault(play, repairedAt);
  return {
    plays: [play],
    isApplied: play.heard.length > 0,
    violation: fault && `${setting.lines.join('; ')}: ${script.text}, but ${fault}`,
  };
};

function findFault({ heard }: ScriptedPlay, repairedAt: number): string | undefined {
  const keys = new Set(heard.map(({ problem }) => problem.key));
  if (keys.size > 1) return `it has the problems ${[...keys].join(' and ')}`;
  const rises = heard.filter(({ level }, at) => level !== (heard[at - 1]?.level ?? 'nothing'));
  const [, secondPage] = rises.filter(({ level }) => level === 'page');
  if (secondPage !== undefined) return `it pages again ${formatTime(secondPage.second)}`;
  const isLate = ({ second }: { second: number }): boolean => second > repairedAt + REPORT_SECONDS;
  const alarm = heard.find(
    (it) => isLate(it) && (it.change === 'opened' || (rises.includes(it) && it.level === 'page')),
  );
  if (alarm !== undefined) return `"${alarm.problem.title}" is ${alarm.change} ${formatTime(alarm.second)}`;
  return (heard.at(-1)?.level ?? 'nothing') === 'nothing' ? undefined : 'it is still open';
}
