/** Calls that fail or wait: at their target, or before they leave the process. */
import type { CallReport, Waiting } from '@muster/contracts';
import {
  type Calls,
  failingAmong,
  failureCountOf,
  FAILURES_MIN,
  GROWN_TIMES,
  isAwaitedHandler,
  ORDINARY_SHARE,
  sinceMsOf,
  SLOW_FROM,
  SLOW_WINDOW,
  STREAK_EXPLAINS_MS,
  sumOf,
  type Target,
  WINDOW_MS,
  worstOf,
} from '@muster/reports';
import { hasWaited } from '../input/errors.js';
import { type Facts, freshReportOf, timeOf } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import type { CallsSymptom, ClientSymptom, DependencySymptom, Symptom } from './symptom.js';

/** Agents up to 1.1 report too little to tell external hosts apart, and those must not crowd other problems out. */
const DEPENDENCIES_MAX = 20;
const UNCONNECTED = /^E(?:CONNREFUSED|NOTFOUND|AI_AGAIN|(?:HOST|NET)UNREACH)$|CERT/;

export const failedCallsOf = ({ failures }: Pick<Calls, 'failures'>): number =>
  (failures?.lastMs ?? 0) > STREAK_EXPLAINS_MS ? 0 : failureCountOf(failures);
export const slowCallsOf = ({ slow = 0, overdue = 0 }: Calls): number => Math.max(slow, overdue);
export const callCountOf = (calls: Calls): number => Math.max(calls.n, failedCallsOf(calls) + slowCallsOf(calls));

const isNotable = ({ n, failures, overdue, slow = 0 }: CallReport): boolean =>
  Boolean(overdue || failures?.streak) ||
  slow + (failures?.failed ?? 0) > Math.min(FAILURES_MIN - 1, ORDINARY_SHARE * n);

const isFailingAlone = ({ failing, isExternal }: Target): boolean => failing.length > 0 && !isExternal;

/** Empty while there are only single errors and nothing else fails, which spares a large cluster the work. */
export function ofCalls(context: Context, others: readonly Symptom[]): (CallsSymptom | DependencySymptom)[] {
  const { facts, past, topology } = context;
  const isNeeded =
    [...past.open].some((key) => key.startsWith('dependency/')) ||
    others.some((one) => one.isMaterial && (one.kind !== 'member' || one.member.failing)) ||
    facts.members.some((one) => facts.reports?.of(one)?.calls.some(isNotable));
  if (!isNeeded) return [];
  const calls = topology.targets.flatMap((target) => ofCallers(target, context));
  const rankOf = ({ key, scheme }: Target): number =>
    Number(past.open.has(key)) - 2 * Number(scheme.startsWith('http'));
  const dependencies = [...new Set(calls.map(({ target }) => target))]
    .filter(({ service }) => service === null)
    .sort((a, b) => Number(isFailingAlone(b)) - Number(isFailingAlone(a)) || rankOf(b) - rankOf(a))
    .map((target, at): DependencySymptom => {
      const { key, failing } = target;
      const isMaterial = isFailingAlone(target) && (at < DEPENDENCIES_MAX || past.open.has(key));
      return { kind: 'dependency', key, target, isMaterial, sinceUnixMs: timeOf(sinceMsOf(failing), facts) };
    });
  return [...calls, ...dependencies];
}

function ofCallers(target: Target, { facts, topology }: Context): CallsSymptom[] {
  const all = target.calls.concat(target.excused);
  const failing = new Set(target.failing);
  const isTroubled = (one: Calls): boolean =>
    failing.has(one) ||
    (failedCallsOf(one) + slowCallsOf(one) > 0 && (Boolean(one.overdue) || !isOwnQueue(one, facts))) ||
    blocksHandler(one, facts);
  const troubled = Map.groupBy(all.filter(isTroubled), ({ from }) => from.service);
  troubled.delete(target.service ?? '');
  if (troubled.size === 0) return [];
  const byService = Map.groupBy(all, ({ from }) => from.service);
  return Array.from(troubled, ([name, calls]): CallsSymptom => {
    const service = topology.service(name);
    const [failed, slow] = [sumOf(calls, ({ failures }) => failureCountOf(failures)), sumOf(calls, slowCallsOf)];
    const count = Math.max(failed, sumOf(byService.get(name) ?? [], callCountOf));
    const waited = slow + sumOf(calls, (one) => (one.failures && hasWaited(one.failures) ? failedCallsOf(one) : 0));
    const isBlocking = calls.some((one) => blocksHandler(one, facts));
    const isFailing = calls.some((one) => failing.has(one));
    return {
      kind: 'calls',
      key: service.key,
      service,
      target,
      calls,
      count,
      failed,
      slow,
      isFailing,
      isBlocking,
      isWaiting: isBlocking || waited >= Math.max(FAILURES_MIN, ORDINARY_SHARE * count),
      isUnconnected: failed > slow && UNCONNECTED.test(worstOf(calls)?.code ?? ''),
      // Callers may give up on a service that was removed on purpose.
      isMaterial: isFailing && target.service !== null && sumOf(calls, failedCallsOf) + slow > 0,
      sinceUnixMs: timeOf(sinceMsOf(calls), facts),
    };
  });
}

function blocksHandler({ from, to, n, old, overdue, slow, failures }: Calls, facts: Facts): boolean {
  if (!failures?.streak && (!(slow ?? overdue) || (n > 0 && !old))) return false;
  const { waiting = [], routes = [] } = freshReportOf(from, facts) ?? {};
  // Without a context, an agent cannot tell whose call is overdue.
  const isOfIt = ({ via }: Pick<Waiting, 'via'>): boolean => (via === undefined ? Boolean(overdue) : via === to);
  const failing = routes.filter((one) => one.failures.streak > 0 && isOfIt(one.failures));
  const timedOut = failing.filter(({ failures: one }) => one.via && one.failed > 0 && hasWaited(one));
  return (
    failing.some(({ isStuck }) => isStuck) ||
    [...waiting.filter(isOfIt), ...timedOut].some(({ route }) => isAwaitedHandler(route))
  );
}

/** The calls mostly wait for their pool, while the server answers more of them than usual, or about as quickly. */
function isOwnQueue({ from, to, n, ms, old, poolMs = 0, failures }: Calls, { reports }: Facts): boolean {
  if (reports === undefined || old || failures || poolMs <= ms) return false;
  const usual = reports.baselines.get(from.service)?.load.before(reports.nowMs - SLOW_WINDOW.ms / 2);
  const use = usual?.uses?.find((one) => one.to === to);
  if (usual === undefined || !use?.n) return false;
  const times = n / WINDOW_MS / (use.n / usual.spanMs);
  return times >= GROWN_TIMES || (times >= 1 && ms < (SLOW_FROM.lax.times * use.ms) / use.n);
}

/** Work that holds a connection may itself wait for a target. Then the pool is not at fault. */
const keepsWorkWaiting = ({ slow = 0, n }: CallReport): boolean => slow >= Math.max(FAILURES_MIN, n / 2);

export function ofClients(service: Service, { facts, past }: Context): ClientSymptom[] {
  const { key, expected } = service;
  const all: ClientSymptom[] = [];
  for (const member of expected) {
    const calls = freshReportOf(member, facts)?.calls ?? [];
    for (const { to, n, local } of calls) {
      if (local === undefined || (clientFaultOf(local) === 'pool' && calls.some(keepsWorkWaiting))) continue;
      const { overdue = 0, failures } = local;
      const figures = { ...local, n: n + (failures?.failed ?? 0) };
      if (failingAmong([figures], { isOpen: past.open.has(key) }).length === 0) continue;
      const sinceUnixMs = timeOf(sinceMsOf([figures]), facts);
      all.push({ kind: 'client', key, service, member, to, overdue, failures, isMaterial: true, sinceUnixMs });
    }
  }
  return all;
}

export const clientFaultOf = ({ failures }: Pick<Calls, 'failures'>): 'pool' | 'local' | 'starved' =>
  failures?.class === 'local' || failures?.class === 'starved' ? failures.class : 'pool';
