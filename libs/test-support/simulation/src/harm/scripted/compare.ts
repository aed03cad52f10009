/** Judges whether a second play of the same outcomes is sent and paged after about as many lost pieces as the first. */
import type { Outcome } from '../properties/property.js';
import type { ScriptedPlay } from './scripted-play.js';

/** The design allows this many more lost pieces. */
const MORE_PIECES = 5;
/** A piece is reported within 5 s, and a notification waits 5 s for others. A step of the play takes up to 5 s. */
const REPORT_SECONDS = 15;

/**
 * Fewer than ten hurt clients page only if they are a large part of a service at that moment, so no page is due before
 * the tenth. Nothing is due before `earliestAt`.
 */
export function compareLostPieces(first: ScriptedPlay, second: ScriptedPlay, earliestAt: number): Outcome {
  const plays = [first, second];
  let isApplied = false;
  for (const [level, verb] of [
    ['warning', 'is sent'],
    ['page', 'pages'],
  ] as const) {
    const sentAt = first.runUntilSent(level);
    const count = first.countLostBy(sentAt);
    const lostAt = Math.max(second.findLostAt(count + MORE_PIECES), level === 'page' ? second.hurtAt : 0);
    if (lostAt === Infinity) break;
    isApplied = true;
    if (second.runUntilSent(level, Math.max(earliestAt, lostAt) + REPORT_SECONDS) < Infinity) continue;
    const violation = `${first.script.text} ${verb} after ${count} lost pieces, but not after ${second.countLostBy(second.now)} as ${second.script.text}`;
    return { plays, isApplied, violation: `${second.format().slice(0, 2).join('; ')}: ${violation}` };
  }
  return { plays, isApplied };
}
