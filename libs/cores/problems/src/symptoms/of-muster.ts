/** Finds trouble that limits what Muster itself can see: a lost bus, a lost Kafka, a backlog, a stopped proxy, or its own restart. */
import { BUS_AWAY_MS, RECENT_MS } from '@muster/reports';
import { BUS_KEY, convertToUnixMs, RESTART_KEY } from '../input/facts.js';
import type { Context } from '../topology/topology.js';
import { findLimitSymptoms } from './of-limits.js';
import type { OwnSymptom } from './symptom.js';

export const findMusterSymptoms = (context: Context): OwnSymptom[] => [
  ...findOutages(context),
  ...findBacklog(context),
  ...findEntryPointOutages(context),
  ...findLimitSymptoms(context),
  ...findRestart(context),
];

function findOutages({ facts, past }: Context): OwnSymptom[] {
  const { bus, kafkas, nowUnixMs, graceMs } = facts;
  const judgeOutage = (key: string, sinceUnixMs: number, toleratedMs: number) => ({
    key,
    sinceUnixMs,
    isMaterial: past.open.has(key) || nowUnixMs - sinceUnixMs >= toleratedMs,
  });
  // While the bus is away, the watched Kafkas get no symptoms, because the bus is usually one of those Kafkas.
  if (bus !== null)
    return [{ kind: 'bus', outage: bus, ...judgeOutage(BUS_KEY, bus.sinceUnixMs, bus.wasUp ? BUS_AWAY_MS : graceMs) }];
  return kafkas.map((outage) => ({
    kind: 'kafka',
    outage,
    ...judgeOutage(`kafka/${outage.name}`, outage.sinceUnixMs, graceMs),
  }));
}

/** An orderly restart within the grace period is no problem, because every upgrade needs one. */
function findRestart({ facts: { restart, nowUnixMs, graceMs } }: Context): OwnSymptom[] {
  if (restart === undefined || Math.abs(nowUnixMs - restart.atUnixMs) >= RECENT_MS) return [];
  if (restart.wasOrderly && (restart.unwatchedMs ?? 0) < graceMs) return [];
  return [{ kind: 'unwatched', key: RESTART_KEY, restart, isMaterial: true, sinceUnixMs: restart.atUnixMs }];
}

/** An outage within the grace period is no problem, because that is how long a restart of a proxy may take. */
function findEntryPointOutages({ facts, past }: Context): OwnSymptom[] {
  const { entryPointOutages: outages = [], graceMs } = facts;
  if (outages.length === 0) return [];
  const key = 'cluster/proxy';
  const forMs = Math.max(...outages.map((outage) => outage.forMs));
  const isMaterial = past.open.has(key) || forMs >= graceMs;
  return [{ kind: 'entry-point', key, outages, isMaterial, sinceUnixMs: convertToUnixMs(forMs, facts) }];
}

function findBacklog({ facts, past }: Context): OwnSymptom[] {
  const { bus, backlog } = facts;
  if (!backlog) return [];
  // Late messages on the bus get no symptom while the bus is away or has an open problem. The outage explains the
  // delay, because the coordinator resumes reading only some time after an outage.
  const hasBusProblem = bus !== null || past.open.has(BUS_KEY);
  if (backlog.cause === 'bus' && hasBusProblem) return [];
  const sinceUnixMs = convertToUnixMs(backlog.forMs, facts);
  return [{ kind: 'backlog', key: 'cluster/behind', backlog, isMaterial: true, sinceUnixMs }];
}
