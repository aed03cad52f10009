/** Plays hourly series of latencies through the coordinator's rules, with a plain rule beside them. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { step, StepState } from '@muster/problems';
import { readLabelled } from '../labelled-series.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { memberOf, tickOf } from '../shop/generated-inputs.js';
import { TimedMember } from './timed-member.js';

interface Hour {
  /** 0 without calls. */
  readonly ms: number;
  readonly isLabelled: boolean;
}

/** For each hour, whether it raises an alarm. */
type Rule = (hours: readonly Hour[]) => boolean[];

const REPORT_SECONDS = 60;
/** They are not scored, because the plain rule needs them. */
const FIRST_HOURS = 24;

const plainRule: Rule = (hours) =>
  hours.map(({ ms }, at) => {
    const before = hours.slice(Math.max(0, at - FIRST_HOURS), at).flatMap((one) => one.ms || []);
    const usualMs = before.length === 0 ? Infinity : spread(before).p50;
    return ms > Math.max(3 * usualMs, usualMs + 200);
  });

const ourRule: Rule = (hours) => {
  const [state, member] = [new StepState(), memberOf(0, 1)];
  const timed = new TimedMember(member, 1, 'https://target:443');
  return hours.map(({ ms }, hour) => {
    let isAlarm = false;
    for (let second = 3600 * hour; second < 3600 * (hour + 1); second += REPORT_SECONDS) {
      step(state, { kind: 'beat', nowMs: 1000 * second, beat: timed.beat(second, ms, 1) });
      if (!state.reports.baselines.services.get(member.service)?.slow.length && state.present.length === 0) continue;
      const wasOpen = state.present.length > 0;
      step(state, tickOf([member], 1000 * second));
      // The last minutes of a problem of the hour before are no alarm of this one.
      isAlarm ||= state.present.length > 0 && (!wasOpen || second % 3600 >= 1800);
    }
    return isAlarm;
  });
};

/** For each run of consecutive hours in `own`, whether one of `other` lies within an hour of it. */
function matches(own: readonly boolean[], other: readonly boolean[]): boolean[] {
  return own.flatMap((isSet, at) =>
    isSet && !own[at - 1]
      ? other.slice(Math.max(0, at - 1), [...own, false].indexOf(false, at) + 1).includes(true)
      : [],
  );
}

function score(name: string, rule: Rule, all: readonly Hour[][]): BenchResult[] {
  const pairs = all.map((hours) => ({
    alarms: rule(hours).slice(FIRST_HOURS),
    labels: hours.slice(FIRST_HOURS).map(({ isLabelled }) => isLabelled),
  }));
  const events = pairs.flatMap(({ alarms, labels }) => matches(labels, alarms));
  const raised = pairs.flatMap(({ alarms, labels }) => matches(alarms, labels));
  const days = Math.round(pairs.flatMap(({ labels }) => labels).length / 24);
  const row = { case: `${name}, ${days} days`, unit: '' };
  return [
    { ...row, metric: 'events found', n: events.length, value: events.filter(Boolean).length },
    { ...row, metric: 'false alarms', n: raised.length, value: raised.filter((one) => !one).length },
  ];
}

const read = (path: string): Hour[] => readLabelled(path).map(({ value, isLabelled }) => ({ ms: value, isLabelled }));

export function series(folder: string): BenchReport {
  const all = globSync('*.csv', { cwd: folder }).map((name) => read(join(folder, name)));
  if (all.length === 0) throw new Error(`${folder} has no CSV files`);
  const kinds = Map.groupBy(all, (hours) => (spread(hours.map(({ ms }) => ms)).p50 > 0 ? 'busy' : 'mostly idle'));
  const results = [...kinds].flatMap(([kind, own]) => [
    ...score(`Muster, ${own.length} ${kind} series`, ourRule, own),
    ...score(`plain rule, ${own.length} ${kind} series`, plainRule, own),
  ]);
  return { bench: 'latency-series', conditions: { series: all.length }, results };
}
