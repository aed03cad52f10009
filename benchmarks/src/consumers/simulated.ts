/** False alarms over simulated days of healthy consumers, and whether a hang is still found in each kind of them. */
import { type HabitName, HABITS, simulateConsumer } from '@muster/simulation';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';

const DAY_MS = 86_400_000;
const HANGS = 10;
const HANG_AT_MS = DAY_MS / 12;

export function simulated({ days, seed }: { readonly days: number; readonly seed: number }): BenchReport {
  const habits = Object.keys(HABITS) as HabitName[];
  const each = Math.ceil(days / habits.length);
  const results = habits.flatMap((habit, index): BenchResult[] => {
    const first = seed + index * each;
    const alarmed = Array.from({ length: each }, (_, day) => first + day).filter((own) => {
      const { inside, outside } = simulateConsumer({ seed: own, habit, durationMs: DAY_MS });
      if ((inside ?? outside) !== null) printLine(`${habit}, seed ${own}: ${JSON.stringify({ inside, outside })}`);
      return (inside ?? outside) !== null;
    });
    return [
      { case: habit, metric: 'days with a false alarm', unit: 'days', n: each, value: alarmed.length },
      ...hangs(habit, first),
    ];
  });
  return { bench: 'consumers-simulated', conditions: { 'group-days': each * habits.length, seed }, results };
}

/** The time includes the wait for the next record to hang on. */
function hangs(habit: HabitName, seed: number): BenchResult[] {
  const fault = { kind: 'hanging', atMs: HANG_AT_MS } as const;
  const runs = Array.from({ length: HANGS }, (_, run) =>
    simulateConsumer({ seed: seed + run, habit, durationMs: DAY_MS / 4, fault }),
  );
  return (['inside', 'outside'] as const).map((side) => ({
    case: habit,
    metric: `hang found from ${side}`,
    unit: 's',
    ...spread(runs.map((alarms) => ((alarms[side]?.atMs ?? Infinity) - HANG_AT_MS) / 1000)),
  }));
}
