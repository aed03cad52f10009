/** Plays a week in steps: of a second where timing matters, and longer ones while nothing happens. */
import type { Beat } from '@muster/contracts';
import type { Message, StepState } from '@muster/problems';
import { SeededRandom } from '../seeded-random.js';
import { BurnRate } from './burn-rate.js';
import { Calendar, DAY, MINUTE, unixMsOf } from './calendar.js';
import type { WeekEvent } from './event.js';
import { Fleet } from './fleet.js';
import { incidentsIn } from './incidents.js';
import { ordinaryIn, scheduledIn } from './ordinary.js';
import { curvesOf, type MeasuredRates } from './rates.js';
import type { Alert, Incident } from './score.js';
import { SERVICES } from './services.js';
import { Traffic } from './traffic.js';

export interface WeekOptions {
  readonly seed: number;
  /** Fewer than seven are the start of the same week. */
  readonly days: number;
  readonly hasIncidents: boolean;
  /** The longest step. */
  readonly stepSeconds: number;
  readonly rates?: MeasuredRates | undefined;
  readonly onBeat?: (beat: Beat) => void;
  readonly onStages?: (stages: Parameters<NonNullable<StepState['onStages']>>[0], second: number) => void;
}

export interface Week {
  readonly events: readonly WeekEvent[];
  readonly incidents: readonly Incident[];
  readonly alerts: readonly Alert[];
  readonly burnRate: BurnRate;
  readonly stepCount: number;
}

/** Up to which age of an event the steps take how many seconds. */
const STEPS = {
  incident: [
    [35, 1],
    [90, 5],
    [5 * MINUTE, 10],
  ],
  ordinary: [
    [12, 2],
    [MINUTE, 5],
    [4 * MINUTE, 10],
  ],
} as const;

/** The longest step at that time. Steps depend only on the plan, so all rules see the same traffic. */
function stepFor({ from, until, harm }: WeekEvent, now: number): number {
  const lead = from - (harm ? 20 : 0);
  if (now < lead) return lead - now;
  if (now < from) return Math.min(5, from - now);
  if (now >= until) return now < until + 40 ? 10 : Infinity;
  const [, seconds = Infinity] = STEPS[harm ? 'incident' : 'ordinary'].find(([age]) => now < from + age) ?? [];
  return Math.min(until - now, seconds);
}

const alertsIn = ({ atUnixMs, notifications }: Message): Alert[] =>
  notifications.map(
    ({
      change,
      decision,
      problem: { key, openedAtUnixMs, severity, title, reason, symptoms = [], service, affected = [] },
    }) => ({
      at: (atUnixMs - unixMsOf(0)) / 1000,
      isPage: severity === 'critical',
      change,
      isImprovement: decision === 'improvement',
      id: `${key} ${openedAtUnixMs}`,
      keys: [key, ...(service ? [`service/${service}`] : []), ...affected.map((one) => one.key)],
      title,
      grounds: [...symptoms.map((symptom) => `${symptom.id}: ${symptom.title}`), reason],
    }),
  );

export function simulateWeek({ seed, days, hasIncidents, stepSeconds, rates, onBeat, onStages }: WeekOptions): Week {
  const random = new SeededRandom(seed);
  const calendar = new Calendar(random.fork('calendar'));
  const scheduled = scheduledIn(calendar);
  // They take their time in any case, so that the ordinary events are the same without them.
  const planned = incidentsIn(calendar, random.fork('incidents')).sort((a, b) => a.from - b.from);
  const incidents = (hasIncidents ? planned : []).map((one): Incident => ({ ...one, keys: new Set(), harmedCount: 0 }));
  const events = [...scheduled, ...incidents, ...ordinaryIn(calendar, random.fork('ordinary'))].sort(
    (a, b) => a.from - b.from,
  );
  const actions = events
    .flatMap((one) => (one.actions ?? []).map(([after, act]) => ({ at: one.from + after, act })))
    .sort((a, b) => a.at - b.at);
  const fleet = new Fleet(random.fork('members'), onBeat);
  fleet.stepState.onStages = (stages) => onStages?.(stages, fleet.now);
  const burnRate = new BurnRate(Object.keys(SERVICES));
  const traffic = new Traffic(fleet, curvesOf(random.fork('rates'), rates), random.fork('traffic'), {
    worked: (service, count, hasFailed) => burnRate.add(service, count, hasFailed),
    harmed: (key, count) => {
      const incident = incidents.findLast(({ from }) => from <= fleet.now)!;
      incident.keys.add(key);
      incident.harmedCount += count;
    },
  });
  let stepCount = 0;
  for (; fleet.now < days * DAY; stepCount++) {
    const { now } = fleet;
    while (actions[0]?.at === now) actions.shift()?.act(fleet);
    const seconds = events.reduce((least, one) => Math.min(least, stepFor(one, now)), stepSeconds);
    const step = { from: now, until: Math.min(now + seconds, actions[0]?.at ?? Infinity) };
    traffic.play(
      step,
      events.filter(({ from, until }) => from <= now && now < until),
    );
    fleet.report(step);
    burnRate.sample(step.until);
  }
  const alerts = fleet.leader.messages.flatMap(alertsIn);
  return { events, incidents: incidents.filter(({ from }) => from < fleet.now), alerts, burnRate, stepCount };
}
