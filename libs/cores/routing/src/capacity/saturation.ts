/**
 * Recognises a route that gets more requests than it can answer. Its open requests double twice in a row, and its times
 * rise with them, while its rate of answers stays the same. It is also asked more often than it has lately answered.
 *
 * Nothing else that is common looks like this. More traffic raises the rate. A burst raises the open requests once. A
 * hung route stops answering. A route whose dependency grows slower is asked no more often than before.
 */
import type { Round } from './rounds.js';

interface Run {
  /** The round before the backlog began to grow. */
  readonly calm: Round;
  /** The round of the latest doubling. */
  latest: Round;
  doublings: number;
  /** Requests since `latest`. */
  asked: number;
  /** Requests per millisecond during the latest doubling. */
  demand: number;
}

const DOUBLINGS_MIN = 2;
/** Smaller numbers of open requests double by chance. */
const OPEN_MIN = 8;
/** Two rates that differ by less than this factor count as the same. */
const CHANCE = 1.1;
/** The best rate is taken over so many answers, which makes it exact to about 3%. */
const BEST_OF_ANSWERS = 1000;
/** The best rate fades in this time, because members come and go. Milliseconds. */
const BEST_MEMORY_MS = 1_800_000;

const isQueueing = (before: Round, after: Round): boolean =>
  after.meanMs >= 1.4 * before.meanMs && after.rate <= 1.4 * before.rate && after.rate >= 0.5 * before.rate;

export class Saturation {
  private run: Run | null = null;
  /** Answers per millisecond. */
  private bestRate = 0;
  private stretch = { answered: 0, tookMs: 0 };

  /** While the route is saturated, returns the round before its backlog began to grow. Otherwise null. */
  note(round: Round): Round | null {
    this.noteRate(round);
    if (this.run === null || !extend(this.run, round)) {
      this.run = round.answered === 0 ? null : { calm: round, latest: round, doublings: 0, asked: 0, demand: 0 };
      return null;
    }
    const { calm, doublings } = this.run;
    const demand = Math.min(this.run.demand, round.asked / (round.endMs - round.beganMs));
    return doublings >= DOUBLINGS_MIN && demand > CHANCE * Math.max(this.bestRate, round.rate) ? calm : null;
  }

  private noteRate({ answered, beganMs, endMs }: Round): void {
    const { stretch } = this;
    stretch.answered += answered;
    stretch.tookMs += endMs - beganMs;
    if (stretch.answered < BEST_OF_ANSWERS) return;
    const faded = this.bestRate * Math.exp(-stretch.tookMs / BEST_MEMORY_MS);
    this.bestRate = Math.max(faded, stretch.answered / stretch.tookMs);
    this.stretch = { answered: 0, tookMs: 0 };
  }
}

/** False if the round ends the run. */
function extend(run: Run, round: Round): boolean {
  if (round.open < OPEN_MIN || round.open < run.latest.open / 2) return false;
  run.asked += round.asked;
  if (round.open < 2 * run.latest.open) return true;
  if (!isQueueing(run.latest, round)) return false;
  run.demand = run.asked / (round.endMs - run.latest.endMs);
  run.asked = 0;
  run.latest = round;
  run.doublings += 1;
  return true;
}
