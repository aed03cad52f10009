/** Draws a sequence from a seed. Most steps stay with one part, because a history matters most to the same problem. */
import { SeededRandom } from '../seeded-random.js';
import {
  type Action,
  DATABASE_CONDITIONS,
  type Fault,
  type Part,
  RECEIVER_NAMES,
  type Route,
  type Sequence,
  type Step,
} from './sequence.js';

const PARTS: readonly Part[] = [
  'members',
  'members',
  'checkout',
  'checkout',
  'checkout',
  'search',
  'version',
  'access',
  'database',
  'database',
  'database',
  'consumers',
  'job',
];
const GAPS_SECONDS = [3, 8, 15, 25, 45, 45, 70, 70, 100, 130];
/** A small rise of failures is reported only after four minutes. */
const LONG_GAP = { seconds: 300, chance: 0.04, chanceAfterSmallShare: 0.5 };
const SMALL_SHARE = 0.1;
/** Long enough to judge convergence. */
const LAST_GAP_SECONDS = 125;
const EVERY_SECOND_CHANCE = 0.05;

export function generateSequence(seed: number): Sequence {
  return new Generator(seed).generate();
}

class Generator {
  private readonly random: SeededRandom;
  private readonly memberCount: number;
  private readonly steps: Step[] = [];
  private readonly broken = new Set<Part>();

  constructor(private readonly seed: number) {
    this.random = new SeededRandom(seed).fork('steps');
    this.memberCount = this.pick([2, 2, 4]);
  }

  generate(): Sequence {
    const { random, seed, memberCount, steps } = this;
    let part = this.pick(PARTS);
    this.breakPart(part);
    for (let left = 1 + random.nextInt(3); left > 0; left--) {
      if (random.chance(0.45)) this.add(this.drawEvent(part));
      if (random.chance(0.08)) this.flap(part);
      const next = random.chance(0.7) ? part : this.pick(PARTS);
      if (random.chance(next === part ? 0.35 : 0.7)) this.repair(part);
      part = next;
      this.breakPart(part);
    }
    if (random.chance(0.2)) this.add(this.drawEvent(part));
    if (random.chance(0.3)) for (const broken of this.broken) this.repair(broken);
    const last = steps.pop()!;
    steps.push({ ...last, thenSeconds: Math.max(last.thenSeconds, LAST_GAP_SECONDS) });
    const scene = { memberCount, perSecond: this.pick([2, 10, 10, 50]), usualShare: this.pick([0, 0, 0.002]) };
    return { seed, isEverySecond: random.chance(EVERY_SECOND_CHANCE), ...scene, steps };
  }

  private pick<T>(all: readonly T[]): T {
    return all[this.random.nextInt(all.length)]!;
  }

  private add(action: Action, thenSeconds = this.drawGap(action)): void {
    this.steps.push({ ...action, thenSeconds });
  }

  private drawGap(action: Action): number {
    const isSmall = 'share' in action && action.share < SMALL_SHARE;
    const isLong = this.random.chance(isSmall ? LONG_GAP.chanceAfterSmallShare : LONG_GAP.chance);
    return isLong ? LONG_GAP.seconds : this.pick(GAPS_SECONDS);
  }

  private breakPart(part: Part): void {
    this.broken.add(part);
    this.add(this.drawFault(part));
  }

  private repair(part: Part): void {
    this.broken.delete(part);
    this.add({ kind: 'repair', part });
  }

  private flap(part: Part): void {
    const fault = this.drawFault(part);
    const [onSeconds, offSeconds] = [this.pick([8, 20, 40]), this.pick([8, 20, 50])];
    for (let left = 3; left > 0; left--) {
      this.add(fault, onSeconds);
      this.add({ kind: 'repair', part }, offSeconds);
    }
    this.broken.delete(part);
  }

  private drawFault(part: Part): Fault {
    switch (part) {
      case 'members':
        return { kind: 'crash', count: this.pick([1, this.memberCount - 1, this.memberCount, this.memberCount]) };
      case 'version':
        return { kind: 'bad-version', share: this.pick([0.08, 0.08, 0.5, 1]) };
      case 'access':
        return { kind: 'refusal', status: 403 };
      case 'database':
        return { kind: 'database', condition: this.pick(DATABASE_CONDITIONS) };
      case 'consumers':
        return { kind: 'consumers', condition: this.pick(['stuck', 'lagging'] as const) };
      case 'job':
        return { kind: 'job', canMove: this.random.chance(0.5) };
      case 'checkout':
      case 'search':
        return this.drawFaultOfRoute(part);
    }
  }

  private drawFaultOfRoute(route: Route): Fault {
    if (this.random.chance(0.2)) return { kind: 'slow-route', route, ms: this.pick([800, 4500]) };
    const place = `${this.pick(['parse', 'parse', 'parse', 'render'])}_${route}`;
    return { kind: 'bug', route, place, share: this.pick([0.07, 0.07, 0.25, 0.5, 1, 1]) };
  }

  private drawEvent(part: Part): Action {
    const seconds = this.pick([20, 60, 150]);
    const receiver = this.pick(RECEIVER_NAMES);
    const change: Action = { kind: part === 'database' ? 'second-name' : 'release' };
    const event = this.pick<Action>([
      change,
      change,
      { kind: 'ack' },
      { kind: 'expect' },
      { kind: this.pick(['maintenance', 'mute'] as const), part, seconds },
      { kind: 'refuse-messages', receiver, seconds },
      { kind: 'lose-answers', receiver, seconds },
      { kind: 'election' },
    ]);
    // A change of identity is of most interest while a silence depends on that identity.
    if (event === change && this.random.chance(0.6)) this.add({ kind: this.pick(['ack', 'expect'] as const) }, 70);
    return event;
  }
}
