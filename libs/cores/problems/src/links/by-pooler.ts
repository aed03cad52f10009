/**
 * Links the errors of a connection pooler, such as PgBouncer, to the database behind the pooler. The link is made if
 * exactly one database of the same protocol became unreachable when the pooler's errors began.
 */
import { stripPort, SETTLING_MS, findSystemByScheme, type Target, findCommonestFailure } from '@muster/reports';
import { findEarliest } from '../input/facts.js';
import { type CallsSymptom, filterByKind } from '../symptoms/symptom.js';
import { isLoopback } from '../topology/hosts.js';
import type { Context } from '../topology/topology.js';
import { groupNotableCalls } from './by-calls.js';
import type { Graph } from './graph.js';

/** True if the calls to the target fail with the error code that a pooler uses for its own errors. */
export function isPoolerError({ scheme, calls }: Target): boolean {
  const code = findCommonestFailure(calls)?.code;
  return code !== undefined && code === findSystemByScheme(scheme)?.poolerCode;
}

const findStart = (callers: readonly CallsSymptom[]): number =>
  findEarliest(callers.map(({ sinceUnixMs }) => sinceUnixMs));

export function explainByPooler(graph: Graph, { past }: Context): void {
  const callersByTarget = [...groupNotableCalls(graph)];
  for (const [pooler, poolerCallers] of callersByTarget.filter(([target]) => isPoolerError(target))) {
    const lostDatabases = callersByTarget.filter(([{ key, scheme, place }, directCallers]) => {
      const couldBeBehindPooler = key !== pooler.key && scheme === pooler.scheme && !isLoopback(stripPort(place));
      if (!couldBeBehindPooler || !directCallers.some(({ isUnconnected }) => isUnconnected)) return false;
      const wasLinked = past.problems.some(
        (problem) => problem.key === key && problem.dependencies?.includes(pooler.key),
      );
      return wasLinked || Math.abs(findStart(directCallers) - findStart(poolerCallers)) <= SETTLING_MS;
    });
    if (lostDatabases.length !== 1) continue;
    const databaseSymptoms = lostDatabases.flatMap(([{ key }]) =>
      filterByKind('dependency', graph.listSymptomsAt(key)),
    );
    for (const caller of poolerCallers) graph.link(caller, databaseSymptoms, 'upstream');
  }
}
