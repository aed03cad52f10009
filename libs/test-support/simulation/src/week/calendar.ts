/** Times of the simulated week, in seconds from a Monday at 00:00 UTC. */
import type { SeededRandom } from '../seeded-random.js';

export const [MINUTE, HOUR, DAY] = [60, 3600, 86_400];
const MONDAY_UNIX_MS = Date.UTC(2024, 0, 1);
/** Events keep this distance, so that a message belongs to one of them. */
const GAP = 10 * MINUTE;
const ATTEMPTS_MAX = 10_000;

export interface Period {
  readonly from: number;
  readonly until: number;
}

export const unixMsOf = (second: number): number => MONDAY_UNIX_MS + 1000 * second;

/** `1/00:00:00` is the start. */
export const formatWeekTime = (second: number): string =>
  `${Math.floor(second / DAY) + 1}/${new Date(unixMsOf(second)).toISOString().slice(11, 19)}`;

export function parseWeekTime(text: string): number {
  const [, day, hours, minutes, seconds = 0] = /^([1-7])\/([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text) ?? [];
  if (day === undefined) throw new Error(`expected a day and time such as 2/14:30:05, found ${text}`);
  return (Number(day) - 1) * DAY + Number(hours) * HOUR + Number(minutes) * MINUTE + Number(seconds);
}

export class Calendar {
  private readonly taken: Period[] = [];

  constructor(private readonly random: SeededRandom) {}

  at(from: number, seconds: number): Period {
    const period = { from, until: from + seconds };
    this.taken.push(period);
    return period;
  }

  /** A random free period whose start is allowed. */
  free(seconds: number, isAllowed: (second: number) => boolean = () => true): Period {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const from = GAP + this.random.nextInt(7 * DAY - seconds - 2 * GAP);
      if (isAllowed(from) && this.taken.every((one) => from > one.until + GAP || from + seconds < one.from - GAP))
        return this.at(from, seconds);
    }
    throw new Error(`the week has no free period of ${seconds} s`);
  }
}

export const isOfficeTime = (second: number): boolean =>
  second < 5 * DAY && second % DAY >= 8 * HOUR && second % DAY < 19 * HOUR;
