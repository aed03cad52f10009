/** What makes Muster itself see less: no bus, a Kafka whose groups cannot be watched, or overload. */
import { BUS_AWAY_MS } from '@muster/reports';
import { BUS_KEY, timeOf } from '../input/facts.js';
import type { Context } from '../topology/topology.js';
import type { OwnSymptom } from './symptom.js';

export function ofMuster({ facts, past }: Context): OwnSymptom[] {
  const { bus, kafkas, backlog, nowUnixMs, graceMs } = facts;
  const after = (waitMs: number, key: string, sinceUnixMs: number) => ({
    key,
    sinceUnixMs,
    isMaterial: past.open.has(key) || nowUnixMs - sinceUnixMs >= waitMs,
  });
  // The bus is usually one of the watched Kafkas, so these are not listed beside it.
  const outages: OwnSymptom[] =
    bus === null
      ? kafkas.map((outage) => ({
          kind: 'kafka',
          outage,
          ...after(graceMs, `kafka/${outage.name}`, outage.sinceUnixMs),
        }))
      : [{ kind: 'bus', outage: bus, ...after(bus.wasUp ? BUS_AWAY_MS : graceMs, BUS_KEY, bus.sinceUnixMs) }];
  // Reading resumes some time after the return of the bus.
  if (!backlog || (backlog.cause === 'bus' && (bus !== null || past.open.has(BUS_KEY)))) return outages;
  const sinceUnixMs = timeOf(backlog.forMs, facts);
  return [...outages, { kind: 'backlog', key: 'cluster/behind', backlog, isMaterial: true, sinceUnixMs }];
}
