/** How traffic and chronic failures vary with time: by a formula, or by measured series. */
import type { SeededRandom } from '../seeded-random.js';
import { DAY, HOUR, isOfficeTime, MINUTE } from './calendar.js';

/** Each series begins at midnight and has the median 1. */
export interface MeasuredRates {
  /** By the hour. */
  readonly shoppers: readonly (readonly number[])[];
  readonly failures: readonly (readonly number[])[];
  /** By the minute. */
  readonly apps: readonly (readonly number[])[];
  readonly partners: readonly (readonly number[])[];
}

export type Rhythm = keyof MeasuredRates | 'readers' | 'office';
/** A factor around 1. */
export type Curve = (second: number) => number;

const interpolated =
  (values: readonly number[], step: number, offset = 0): Curve =>
  (second) => {
    const at = (second + offset) / step;
    const before = values[Math.floor(at) % values.length]!;
    return before + (values[Math.ceil(at) % values.length]! - before) * (at % 1);
  };

export function curvesOf(random: SeededRandom, measured?: MeasuredRates): Record<Rhythm, Curve> {
  const noise = (sigma: number, step: number): Curve =>
    interpolated(
      Array.from({ length: (7 * DAY) / step }, () => Math.exp(sigma * random.normal())),
      step,
    );
  const daily = (depth: number, sigma: number): Curve => {
    const [slow, quick] = [noise(0.15, HOUR), noise(sigma, MINUTE)];
    return (second) => (1 - depth * Math.cos((2 * Math.PI * (second - 3 * HOUR)) / DAY)) * slow(second) * quick(second);
  };
  const given = (name: keyof MeasuredRates, step: number): Curve | undefined => {
    const [values] = random.sample(measured?.[name] ?? [], 1);
    return values && interpolated(values, step, DAY * random.nextInt(Math.max(1, (values.length * step) / DAY - 7)));
  };
  const staff = noise(0.5, 5 * MINUTE);
  return {
    shoppers: given('shoppers', HOUR) ?? daily(0.8, 0.1),
    apps: given('apps', MINUTE) ?? daily(0.7, 0.2),
    partners: given('partners', MINUTE) ?? daily(0.3, 0.4),
    failures: given('failures', HOUR) ?? noise(0.4, HOUR),
    readers: daily(0.98, 0.2),
    office: (second) => (isOfficeTime(second) ? staff(second) : 0),
  };
}
