/** Finds the slowdowns of one evaluation. */
import { OTHER_CAUSE_MS, type ReportsView, SLOW_LASTING_MS, targetsOf } from '@muster/reports';
import { type Facts, groupKey, serviceKey } from '../find/facts.js';
import type { Context } from './diagnose.js';
import { hostKeyOf, type Slowdown } from './findings.js';
import { ofAllSlowWork, ofLag, ofSlowWork, ofSuddenLoad } from './suffering.js';

/** Both by the key of the service or group that suffers. */
export interface SlowdownMemory {
  readonly known: ReadonlyMap<string, Known>;
  readonly laggingSinceMs: ReadonlyMap<string, number>;
}

interface Known {
  readonly slowdown: Slowdown;
  readonly confirmedAtMs: number;
  readonly diagnosedAtMs: number;
}

export const NO_SLOWDOWNS: SlowdownMemory = { known: new Map(), laggingSinceMs: new Map() };
/** Of known slowdowns, so many are diagnosed again in one evaluation. */
const REFRESHED_MAX = 50;

const placeOf = (slowdown: Slowdown): string => hostKeyOf(slowdown) ?? slowdown.key;
const causeOf = ({ key, root, rollout }: Slowdown): string => `${key} ${root.fault} ${rollout?.version}`;

/** `open`: the keys that open slowdowns affect. One that `isRecovering` is left out: its figures are of the outage. */
export function findSlowdowns(
  facts: Facts,
  open: ReadonlySet<string>,
  memory: SlowdownMemory,
  isRecovering: (key: string) => boolean,
): SlowdownMemory {
  const { reports, groups } = facts;
  if (reports === undefined) return NO_SLOWDOWNS;
  const { nowMs, baselines } = reports;
  let context: Context | undefined;
  const next = { known: new Map<string, Known>(), laggingSinceMs: new Map<string, number>() };
  const due = new Set(
    [...memory.known.values()].sort((a, b) => a.diagnosedAtMs - b.diagnosedAtMs).slice(0, REFRESHED_MAX),
  );
  const keep = (key: string, diagnose: (within: Context, last?: Slowdown) => Slowdown | undefined): void => {
    if (isRecovering(key)) return;
    const last = memory.known.get(key);
    if (last !== undefined && !due.has(last)) return void next.known.set(key, last);
    const slowdown = diagnose((context ??= contextOf(facts, reports)), last?.slowdown);
    if (slowdown === undefined) return;
    const isDoubted =
      last &&
      causeOf(last.slowdown) !== causeOf(slowdown) &&
      (slowdown.root.fault === 'unknown' || nowMs - last.confirmedAtMs < OTHER_CAUSE_MS);
    next.known.set(key, { ...(isDoubted ? last : { slowdown, confirmedAtMs: nowMs }), diagnosedAtMs: nowMs });
  };
  for (const [service, { slow }] of baselines)
    if (slow.some(({ lastedMs }) => lastedMs >= SLOW_LASTING_MS.target || memory.known.has(serviceKey(service))))
      keep(serviceKey(service), (within, last) =>
        within.members.has(service) ? ofSlowWork(service, last?.path[0]?.slow ?? [], within) : last,
      );
  for (const group of groups ?? []) {
    const key = groupKey(group);
    if (group.state !== 'falling-behind' && !(group.state === 'catching-up' && open.has(key))) continue;
    const sinceMs = memory.laggingSinceMs.get(key) ?? nowMs;
    next.laggingSinceMs.set(key, sinceMs);
    if (open.has(key) || nowMs - sinceMs >= SLOW_LASTING_MS.lag)
      keep(key, (within, last) => {
        // Working off a backlog looks like more traffic.
        const diagnosis = last ?? ofLag(group, sinceMs, within);
        return diagnosis && { ...diagnosis, group };
      });
  }
  // Once a cause is known, all that are slow for it belong in its first message.
  const causes = new Set(Array.from(next.known.values(), ({ slowdown }) => placeOf(slowdown)));
  for (const [service, { slow }] of causes.size === 0 ? [] : baselines)
    if (slow.length > 0 && !next.known.has(serviceKey(service)))
      keep(serviceKey(service), (within) =>
        [ofAllSlowWork(service, within)].find((one) => one && causes.has(placeOf(one))),
      );
  return next;
}

/** For services whose work has become slow just now. */
export function diagnoserOf(facts: Facts): (service: string) => Slowdown | undefined {
  const { reports } = facts;
  let context: Context | undefined;
  return (service) => reports && ofSuddenLoad(service, (context ??= contextOf(facts, reports)));
}

function contextOf(facts: Facts, reports: ReportsView): Context {
  const { members } = facts;
  const targets = targetsOf({ members, reports, open: new Set() });
  return {
    facts,
    nowMs: reports.nowMs,
    baselines: reports.baselines,
    members: Map.groupBy(
      members.filter(({ status }) => status !== 'LEFT' && status !== 'DOWN'),
      ({ service }) => service,
    ),
    targets: new Map(
      targets.flatMap((target) => target.calls.concat(target.excused).map(({ to }) => [to, target] as const)),
    ),
  };
}
