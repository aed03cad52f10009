/** Plays a script on virtual time, and relates the messages to the pieces that were lost by then. */
import { SeededRandom } from '../../seeded-random.js';
import { HURT_CLIENTS } from '../allowances.js';
import { Receiver } from '../receiver.js';
import type { Script } from './script.js';
import type { Piece, Setting, Stage } from './stage.js';

/** A step holds about two pieces, within these limits. Heartbeats are most of the cost of a play. */
const STEP_SECONDS = { least: 2, most: 5, calm: 40 };
/** A shorter step still gets the last long report of some members, which looks like a burst. It fades in this time. */
const SETTLING_SECONDS = 120;

export class ScriptedPlay {
  now: number;
  readonly receiver = new Receiver();
  readonly heard = this.receiver.heard;
  private readonly lost: readonly Piece[];
  private readonly stage: Stage;
  private readonly random = new SeededRandom(1);
  private played = 0;

  constructor(
    private readonly setting: Setting,
    readonly script: Script,
  ) {
    this.lost = script.pieces.filter(({ isLost }) => isLost);
    this.now = Math.floor(script.pieces[0]!.second) - 1;
    this.stage = setting.start(this.now);
    // The first heartbeats only tell where the counts of each member begin.
    this.advance(1);
    while (this.now + STEP_SECONDS.calm < -SETTLING_SECONDS) this.advance(STEP_SECONDS.calm);
    while (this.now < 0) this.advance(Math.min(STEP_SECONDS.most, -this.now));
  }

  /** Returns the time of the piece with which ten clients are hurt. */
  get hurtAt(): number {
    const clients = new Set<number>();
    return this.lost.find(({ client }) => clients.add(client).size >= HURT_CLIENTS)?.second ?? Infinity;
  }

  countLostBy(second: number): number {
    return this.lost.filter((piece) => piece.second <= second).length;
  }

  /** Returns when so many pieces are lost, or Infinity if the script ends before that. */
  findLostAt(count: number): number {
    return this.lost[count - 1]?.second ?? Infinity;
  }

  /** Plays until that level is sent, but not beyond `second`. Returns when it was sent, or Infinity. */
  runUntilSent(level: 'warning' | 'page', second = this.lost.at(-1)!.second): number {
    this.runUntil(second, () => this.receiver.findSentAt(level) < Infinity);
    return this.receiver.findSentAt(level);
  }

  runUntil(second: number, isDone = (): boolean => false): void {
    const { least, most } = STEP_SECONDS;
    while (this.now < second && !isDone()) {
      this.advance(Math.round(Math.min(most, Math.max(least, 2 / this.script.perSecond))));
      this.stage.evaluate(this.now);
      this.receiver.listen(this.stage.leader);
    }
  }

  format(): string[] {
    const { text, browsingPerSecond } = this.script;
    const losses = this.lost.slice(0, this.countLostBy(this.now));
    const events = losses.map(({ second }, at) => ({ second: Math.round(second), text: `** lost piece ${at + 1}` }));
    const head = `${text}; other routes have ${browsingPerSecond.toPrecision(2)} a second`;
    return [...this.setting.lines, head, ...this.receiver.format([...events, { second: this.now, text: 'end' }])];
  }

  private advance(seconds: number): void {
    const { stage, script } = this;
    const step = { from: this.now, until: this.now + seconds };
    while ((script.pieces[this.played]?.second ?? Infinity) < step.until)
      stage.serve(script.pieces[this.played++]!, step);
    stage.browse(this.random.poisson(script.browsingPerSecond * seconds), step);
    stage.beat(step);
    this.now = step.until;
  }
}
