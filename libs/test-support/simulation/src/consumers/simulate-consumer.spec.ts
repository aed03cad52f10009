import { type HabitName, HABITS } from './habits.js';
import { simulateConsumer } from './simulate-consumer.js';

const habits = Object.keys(HABITS) as HabitName[];
const atMs = 122_000;

describe('a simulated consumer', () => {
  it.each(habits)('is never called stuck while it is healthy: %s', (habit) => {
    const alarms = simulateConsumer({ seed: habits.indexOf(habit), habit, durationMs: 3_600_000 });
    expect(alarms).toEqual({ inside: null, outside: null });
  });

  it.each([
    ['hanging', 8000],
    ['failing', 8000],
    ['not-fetching', 13_000],
  ] as const)('is found %s from inside within %i ms, and from outside within 30 s', (kind, limitMs) => {
    for (let seed = 1; seed <= 5; seed++) {
      const { inside, outside } = simulateConsumer({
        seed,
        habit: 'steady',
        durationMs: atMs + 30_000,
        fault: { kind, atMs },
      });
      expect(inside?.cause).toBe(kind);
      expect(inside?.atMs).toBeGreaterThan(atMs);
      expect(inside?.atMs).toBeLessThanOrEqual(atMs + limitMs);
      expect(outside?.atMs).toBeGreaterThan(atMs);
    }
  });
});
