/** Work that Muster's own services time themselves. Only its histograms are reported, so its failures open no problem. */
import { type Histogram, ROUTE_LENGTH_MAX, TARGET_LENGTH_MAX } from '@muster/contracts';
import { Histograms } from './histograms.js';

export interface OwnWork {
  readonly name: string;
  readonly ok: boolean;
  readonly ms: number;
  readonly busyMs: number;
  readonly call?: { readonly to: string; readonly ms: number } | undefined;
}

const byAgent = new WeakMap<object, Histograms>();

/** @internal For Muster's own services, which run without the hooks. */
export function countOwnWork(agent: object, { name, ok, ms, busyMs, call }: OwnWork): void {
  const all = byAgent.get(agent) ?? new Histograms({ countMax: 16, others: 'other routes', everyMs: 5000 });
  byAgent.set(agent, all);
  const calls = call === undefined || call.to.length > TARGET_LENGTH_MAX ? [] : [call];
  for (const one of calls) all.of(one.to).add(one.ms, !ok);
  all.of(name.slice(0, ROUTE_LENGTH_MAX)).addMeasured({ ms, busyMs, calls }, !ok);
}

export const takeOwnWork = (agent: object | undefined, nowMs: number): Histogram[] =>
  (agent && byAgent.get(agent)?.take(nowMs)) ?? [];
