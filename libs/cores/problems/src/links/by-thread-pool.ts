/**
 * Blames a member's full thread pool for the waits that it can cause. Node runs file access, hashing, compression and
 * name lookups in one small pool, so a full pool makes a healthy DNS or database look silent.
 */
import { OVERDUE_MS, TOGETHER_MS, USELESS_MS } from '@muster/reports';
import { hasWaited } from '../input/errors.js';
import type { Facts, Watched } from '../input/facts.js';
import { classifyClientFault } from '../symptoms/of-calls.js';
import { filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Graph } from './graph.js';
import { findFullPool, mayNeedThread } from './thread-pool.js';
import { isFailure, isOnlyWaiting } from './waits.js';

export function explainByThreadPool(graph: Graph, { facts }: Context): void {
  const waiting = graph.symptoms.filter((symptom) => graph.isUnlinked(symptom) && waitsForThread(symptom, facts));
  for (const symptoms of Map.groupBy(waiting, ({ key }) => key).values()) {
    const [first] = symptoms;
    if (first === undefined || !('service' in first) || !isFailure(symptoms, graph)) continue;
    const { key, service } = first;
    const members = [...new Set(symptoms.flatMap(listMembers))];
    const all = [...symptoms, ...listFailingVersions(key, symptoms, graph)];
    graph.blame({ kind: 'thread-pool', key, service, symptoms: all, members }, 'caller');
  }
}

function listMembers(symptom: Symptom): Watched[] {
  if (symptom.kind === 'calls') return symptom.calls.map(({ from }) => from);
  return 'member' in symptom ? [symptom.member] : [];
}

function waitsForThread(symptom: Symptom, facts: Facts): boolean {
  const explains = (member: Watched, waitedMs: number): boolean => findFullPool(member, waitedMs, facts) !== undefined;
  if (symptom.kind === 'calls')
    return symptom.calls.every(
      (calls) =>
        isOnlyWaiting(calls) &&
        mayNeedThread(calls) &&
        explains(calls.from, Math.max(calls.ms, calls.overdue ? OVERDUE_MS : 0)),
    );
  if (symptom.kind === 'client') return classifyClientFault(symptom) === 'pool' && explains(symptom.member, OVERDUE_MS);
  if (symptom.form !== 'failed' && symptom.kind !== 'handler') return false;
  const waitsForNoCall = symptom.kind === 'handler' || (hasWaited(symptom.failures) && !symptom.failures.via);
  return waitsForNoCall && explains(symptom.member, measureWaitMs(symptom.member, symptom.route, facts));
}

/**
 * Returns how long the oldest work of a route has been waiting. The time is capped, because one request that hangs for
 * another reason can be of any age.
 */
function measureWaitMs(member: Watched, route: string, { reports }: Facts): number {
  const waiting = reports?.findReport(member)?.waiting.find((entry) => entry.route === route);
  return Math.min(waiting?.ms ?? USELESS_MS, TOGETHER_MS);
}

/** Returns the symptom of a new version if all of that version's failing routes wait for the pool. */
function listFailingVersions(key: string, waiting: readonly Symptom[], graph: Graph): Symptom[] {
  const explained = new Set([...waiting, ...graph.collectExplained(waiting)]);
  const failing = graph.listMaterialAt(key);
  const work = filterByKind('failed', failing);
  return work.length > 0 && work.every((symptom) => explained.has(symptom)) ? filterByKind('version', failing) : [];
}
