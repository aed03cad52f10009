/** Links the calls to a server without an agent to a service behind it, where the times and the counts agree. */
import { HANDFUL, SAME_COUNT_SHARE, SETTLING_MS, sumOf, type Target, TOGETHER_MS, worstOf } from '@muster/reports';
import { isGatewayStatus } from '../input/errors.js';
import { freshReportOf, latest } from '../input/facts.js';
import { keysOf } from '../input/past.js';
import { type CallsSymptom, only, type Symptom } from '../symptoms/symptom.js';
import { isAnswering } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import type { UpstreamEvidence } from '../topology/upstreams.js';
import { troubleOfCallee } from './by-callee.js';
import { notableCalls } from './by-calls.js';
import type { Explainer, Graph } from './graph.js';

/** A server, the calls that fail there, and a service that may be behind it. */
interface Path {
  readonly target: Target;
  readonly callers: readonly CallsSymptom[];
  readonly service: Service;
  readonly knownBy: UpstreamEvidence;
  /** What is wrong with that service. */
  readonly trouble: readonly Symptom[];
}

export const byUpstream: Explainer = (graph, context) => {
  const { topology } = context;
  for (const [target, all] of Map.groupBy(notableCalls(graph), (one) => one.target))
    // Two services may call different upstreams of one proxy, so each is also tried by itself.
    for (const callers of all.length > 1 ? [all, ...all.map((one) => [one])] : [all]) {
      if (!callers.every(graph.isUnlinked)) continue;
      const paths = [...topology.upstreamsOf(target)].flatMap(([name, knownBy]): Path | [] => {
        const service = topology.service(name);
        const found = new Set(callers.flatMap((one) => troubleOfCallee(one, callers, service, graph)));
        if (callers.some(({ key }) => key === service.key) || (found.size === 0 && !isGone(service))) return [];
        // Those who suffer from these calls are not their cause.
        const victims = graph.symptomsOf(callers);
        const path = { target, callers, service, knownBy, trouble: [...found] };
        return !path.trouble.some((one) => victims.has(one)) && isTied(path, graph, context) ? path : [];
      });
      const known = paths.filter(({ knownBy }) => knownBy !== 'stranger');
      for (const path of known.length > 0 ? known : paths) link(path, graph);
    }
};

const isGone = ({ expected }: Service): boolean => !expected.some(isAnswering);

function link({ target, callers, service, trouble }: Path, graph: Graph): void {
  for (const one of callers) graph.link(one, trouble, 'upstream');
  if (trouble.length > 0) return;
  const failing = { ...target, failing: callers.flatMap(({ calls }) => calls) };
  graph.blame({ kind: 'unanswered', key: service.key, service, symptoms: callers, target: failing }, 'upstream');
}

function isTied(path: Path, graph: Graph, context: Context): boolean {
  const { target, callers, service, knownBy, trouble } = path;
  // A virtual IP refuses connections when no pod is left. A proxy that refuses them is down itself.
  if (callers.every(({ isUnconnected }) => isUnconnected) && !(knownBy === 'name' && isGone(service))) return false;
  const calls = callers.flatMap((one) => one.calls);
  // A server that refuses its callers passes on no failure. A service that has left in good order has shown none.
  if (/^(?:4\d\d|throttled)$/.test(worstOf(calls)?.code ?? '') || (knownBy === 'stranger' && trouble.length === 0))
    return false;
  const [bad, count] = [badOf(callers), sumOf(callers, (one) => one.count)];
  const { failed, missed } = unaccountedOf(service, graph, context);
  const wasTied = context.past.problems.some(
    (one) =>
      one.dependencies?.includes(target.key) && [service, ...callers].every(({ key }) => keysOf(one).includes(key)),
  );
  if (wasTied) return isGone(service) || failed + missed >= bad / 2;
  const isWaiting = callers.some((one) => one.isWaiting);
  const withinMs = knownBy === 'stranger' && !isWaiting ? SETTLING_MS : TOGETHER_MS;
  if (failed + missed < bad / 2 || gapMsOf(path, context) > withinMs) return false;
  if (knownBy !== 'stranger') return true;
  const isSame = (a: number, b: number): boolean => Math.abs(a - b) <= SAME_COUNT_SHARE * Math.max(count, HANDFUL);
  if (missed > failed) return isGatewayStatus(worstOf(calls)) || isSame(missed, count);
  // The two sides call a request slow at different ages.
  return isWaiting ? failed <= 2 * bad : isSame(failed, bad);
}

/** In the last window. */
const badOf = (all: readonly CallsSymptom[]): number =>
  sumOf(all, ({ slow, calls }) => slow + sumOf(calls, ({ failures }) => failures?.failed));

/** The requests that come from no member, and that the service fails, or that its lost members used to get. */
function unaccountedOf(service: Service, graph: Graph, context: Context): Record<'failed' | 'missed', number> {
  const { facts } = context;
  const own = graph.on(service.key);
  const direct = only('calls', graph.symptoms).filter(({ target }) => target.key === service.key);
  const waiting = service.expected.flatMap((one) => freshReportOf(one, facts)?.waiting ?? []);
  const failed = Math.max(
    sumOf(only('work', own), ({ failures }) => failures.failed) + sumOf(waiting, ({ n }) => n),
    badOf(only('calls', own).filter(({ isWaiting }) => isWaiting)),
  );
  const lastUnixMs = lastChangeOf(service);
  const lost = service.all.filter((one) => !isAnswering(one) && lastUnixMs - one.changedAtUnixMs < TOGETHER_MS);
  const missed = sumOf(lost, (one) =>
    isGone(service) || one.status !== 'LEFT' ? facts.reports?.of(one)?.requests.count : 0,
  );
  return {
    failed: Math.max(0, failed - badOf(direct)),
    missed: Math.max(0, missed - sumOf(direct, (one) => one.count)),
  };
}

const lastChangeOf = ({ all }: Service): number => latest([0, ...all.map((one) => one.changedAtUnixMs)]);

/** Between the beginnings on both sides. Failures that come and go show theirs only in their problem. */
function gapMsOf({ target, callers, service, trouble }: Path, { past }: Context): number {
  const beganAt = (key: string, times: readonly number[]): number =>
    Math.min(...times, past.problems.find((one) => one.key === key)?.openedAtUnixMs ?? Infinity);
  const near = beganAt(
    target.key,
    callers.map((one) => one.sinceUnixMs),
  );
  const far = trouble.map((one) =>
    one.kind === 'work' && one.failures.streak < HANDFUL ? beganAt(service.key, [one.sinceUnixMs]) : one.sinceUnixMs,
  );
  return Math.min(...(far.length > 0 ? far : [lastChangeOf(service)]).map((one) => Math.abs(one - near)));
}
