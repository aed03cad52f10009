/** Compares alerts with the incidents that were played. */
import type { ProblemChange } from '@muster/contracts';
import { MINUTE } from './calendar.js';
import type { WeekEvent } from './event.js';

/** One problem in one message. */
export interface Alert {
  readonly at: number;
  readonly isPage: boolean;
  readonly change: ProblemChange;
  /** It says that a problem has become milder, or is partly repaired. */
  readonly isImprovement?: boolean;
  /** The same for all alerts of a problem. */
  readonly id: string;
  /** Its key, and those of the affected. */
  readonly keys: readonly string[];
  readonly title: string;
  /** The symptoms and the reason that the message gives. */
  readonly grounds?: readonly string[];
}

export interface Incident extends WeekEvent {
  /** The services and dependencies that it has reached. */
  readonly keys: Set<string>;
  harmedCount: number;
}

export interface Outcome {
  readonly incident: Incident;
  readonly harmedPerSecond: number;
  /** Seconds from its start. Infinite if that did not happen while it lasted. */
  readonly sentAfter: number;
  readonly pagedAfter: number;
  readonly problemCount: number;
}

export interface Score {
  readonly outcomes: readonly Outcome[];
  /** Alerts that belong to no incident, without closings. */
  readonly noise: readonly Alert[];
}

const belongsTo = ({ from, until, keys }: Incident, alert: Alert): boolean =>
  alert.at > from && alert.at <= until + 5 * MINUTE && alert.keys.some((key) => keys.has(key));

export function scoreOf(incidents: readonly Incident[], alerts: readonly Alert[]): Score {
  const outcomes = incidents.map((incident): Outcome => {
    const { from, until, harmedCount } = incident;
    const own = alerts.filter(
      (one) => (one.change === 'opened' || one.change === 'worsened') && belongsTo(incident, one),
    );
    const timely = own.filter(({ at }) => at <= until);
    return {
      incident,
      harmedPerSecond: harmedCount / (until - from),
      sentAfter: (timely[0]?.at ?? Infinity) - from,
      pagedAfter: (timely.find(({ isPage }) => isPage)?.at ?? Infinity) - from,
      problemCount: new Set(own.map(({ id }) => id)).size,
    };
  });
  return {
    outcomes,
    noise: alerts.filter((one) => one.change !== 'closed' && !incidents.some((incident) => belongsTo(incident, one))),
  };
}
