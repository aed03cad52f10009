/** Links the errors that a pooler gives in its own name to the one database that has gone away at that moment. */
import { hostIn, SETTLING_MS, systemOf, type Target, worstOf } from '@muster/reports';
import { earliest } from '../input/facts.js';
import { type CallsSymptom, only } from '../symptoms/symptom.js';
import { isLoopback } from '../topology/hosts.js';
import { notableCalls } from './by-calls.js';
import type { Explainer } from './graph.js';

export function isPoolerError({ scheme, calls }: Target): boolean {
  const code = worstOf(calls)?.code;
  return code !== undefined && code === systemOf(scheme)?.poolerCode;
}

const sinceOf = (all: readonly CallsSymptom[]): number => earliest(all.map(({ sinceUnixMs }) => sinceUnixMs));

export const byPooler: Explainer = (graph, { past }) => {
  const all = [...Map.groupBy(notableCalls(graph), ({ target }) => target)];
  for (const [pooler, callers] of all.filter(([target]) => isPoolerError(target))) {
    const gone = all.filter(([{ key, scheme, place }, direct]) => {
      const wasTied = past.problems.some((one) => one.key === key && one.dependencies?.includes(pooler.key));
      const isTogether = wasTied || Math.abs(sinceOf(direct) - sinceOf(callers)) <= SETTLING_MS;
      return (
        key !== pooler.key &&
        !isLoopback(hostIn(place)) &&
        scheme === pooler.scheme &&
        isTogether &&
        direct.some((one) => one.isUnconnected)
      );
    });
    const servers = gone.length === 1 ? gone.flatMap(([{ key }]) => only('dependency', graph.on(key))) : [];
    for (const one of callers) graph.link(one, servers, 'upstream');
  }
};
