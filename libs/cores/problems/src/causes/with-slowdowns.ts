/** Joins slowdowns and failures. Work that hangs is slow too, so a failure comes first, unless it names no cause. */
import type { Problem } from '@muster/contracts';
import { SLOW_IDLE_MS, SLOW_WINDOW } from '@muster/reports';
import { type Facts, type Finding, type Findings, nameIn, serviceKey } from '../find/facts.js';
import { isLeftOver, isRecovering, type LastFailures, sinceRecovery, slowWorkOf } from '../slowdowns/after-failure.js';
import { diagnoserOf, findSlowdowns, NO_SLOWDOWNS, type SlowdownMemory } from '../slowdowns/find.js';
import { findingOf, isSlowdown, withHosts } from '../slowdowns/findings.js';
import { isOfTimeouts } from '../slowdowns/queueing.js';
import { deploymentsOf, fitted, NOT_KNOWN } from './describe.js';
import { type Failures, find, type Memory as FailureMemory, NO_MEMORY as NO_FAILURES } from './find.js';
import { AFFECTED_MAX, harmedBy } from './recovery.js';
import { withWhatChanged } from './what-changed.js';

export interface Memory {
  readonly failures: FailureMemory;
  readonly slowdowns: SlowdownMemory;
  /** Kept during the recovery, and while the work is slow. */
  readonly failed: LastFailures;
}

export const NO_MEMORY: Memory = { failures: NO_FAILURES, slowdowns: NO_SLOWDOWNS, failed: new Map() };

const keysOf = ({ key, affected = [] }: Finding): string[] => [key, ...affected.map((one) => one.key)];
/** It says only that members are slow or run badly. */
const isVague = ({ kind, fault }: Finding): boolean => (kind === 'degraded' && fault === undefined) || fault === 'slow';
/** A member that stays down, a bug or a failing job delays no work of its service, and must hide no slowdown. */
const isBeside = ({ key, kind, fault, downCount }: Finding): boolean =>
  key.startsWith('service/') &&
  ((kind === 'lost' && downCount !== undefined) ||
    ['too-few', 'not-ready', 'degraded'].includes(kind) ||
    ['job', 'bug', 'schema'].includes(fault ?? ''));

/** `problems`: those in the problem state. */
export function findAll(
  facts: Facts,
  problems: readonly Problem[],
  memory: Memory,
): Findings & { readonly memory: Memory } {
  const before = problems.filter((one) => isSlowdown(one) && one.closedAtUnixMs === undefined);
  const failures = find(
    facts,
    problems.filter((one) => !isSlowdown(one)),
    memory.failures,
  );
  const lastFailed = failedIn(failures, memory, facts);
  const failed = new Map([...lastFailed].filter(([key, { atUnixMs }]) => isLeftOver(key, atUnixMs, facts)));
  const open = new Set(before.flatMap(keysOf));
  const slowdowns = findSlowdowns(
    facts,
    open,
    memory.slowdowns,
    (key) => !open.has(key) && isRecovering(key, lastFailed, facts),
  );
  const found = new Map(failures.found.map((one) => [one.key, one]));
  for (const one of explainTimeouts(failures.found, slowdowns, facts)) found.set(one.key, one);
  const [covering, unknown, accepted] = [new Map(failures.covering), new Set(failures.unknown), new Set<string>()];
  const causes = new Map<string, string>();
  const all = withHosts(
    Array.from(slowdowns.known.values(), ({ slowdown }) => slowdown),
    open,
  );
  for (const [key, own] of Map.groupBy(all, (one) => one.key)) {
    const finding = withDeployments(
      sinceRecovery(findingOf(own, facts, facts.reports?.nowMs ?? 0), own, lastFailed, facts),
      facts,
    );
    const failure = [key, ...own.map(({ root }) => serviceKey(root.service))]
      .map((one) => failed.get(one))
      .find(Boolean);
    const isOpen = before.some((one) => one.key === key);
    for (const one of keysOf(finding)) causes.set(one, failure?.key ?? key);
    if (failure !== undefined && (!isOpen || found.has(failure.key))) continue;
    for (const one of keysOf(finding)) {
      const other = found.get(one);
      if (other === undefined || !isVague(other)) continue;
      found.delete(one);
      if (one !== key) covering.set(one, key);
    }
    const isSinceStart = own.every(({ root }) => root.slow[0]?.isSinceStart);
    found.set(key, fitted(joined(found.get(key), isSinceStart ? withWhatChanged(finding, facts, null) : finding)));
  }
  for (const problem of before.filter(({ key }) => !found.has(key))) {
    const { key } = problem;
    const whole = keysOf(problem)
      .map((one) => causes.get(one) ?? failed.get(one)?.key)
      .find((one) => one && found.has(one));
    if (whole !== undefined) covering.set(key, whole);
    else if (keysOf(problem).some((one) => wasAccepted(one, facts))) accepted.add(key);
    else if (isStopped(problem, facts)) unknown.add(key);
    // A coordinator that has just started has no samples yet.
    else if (problem.openedAtUnixMs < facts.sinceUnixMs && facts.nowUnixMs - facts.sinceUnixMs < SLOW_IDLE_MS)
      unknown.add(key);
  }
  return {
    found: [...found.values()],
    unknown,
    covering,
    accepted,
    memory: { failures: failures.memory, slowdowns, failed: lastFailed },
  };
}

function failedIn({ found, delayed }: Failures, memory: Memory, facts: Facts): LastFailures {
  const { nowUnixMs } = facts;
  const failed = new Map(
    [...memory.failed].filter(
      ([key, { atUnixMs }]) => slowWorkOf(key, facts).length > 0 || isLeftOver(key, atUnixMs, facts),
    ),
  );
  for (const [caller, key] of delayed) failed.set(caller, { key, atUnixMs: nowUnixMs });
  for (const finding of found.filter((one) => !isVague(one) && !isBeside(one)))
    for (const { key } of [finding, ...harmedBy(finding)]) failed.set(key, { key: finding.key, atUnixMs: nowUnixMs });
  return failed;
}

/** A service that does not run has not recovered. After a while it counts as removed. */
function isStopped({ service }: Problem, { members, nowUnixMs }: Facts): boolean {
  const own = members.filter((one) => one.service === service);
  return (
    own.every(({ status }) => status === 'LEFT') &&
    own.some((one) => nowUnixMs - one.changedAtUnixMs < SLOW_WINDOW.quietMs)
  );
}

function wasAccepted(key: string, { reports }: Facts): boolean {
  const baselines = key.startsWith('service/') ? reports?.baselines.get(nameIn(key)) : undefined;
  return baselines !== undefined && (reports?.nowMs ?? 0) - baselines.acceptedAtMs < SLOW_WINDOW.ms;
}

function withDeployments(finding: Finding, facts: Facts): Finding {
  const timeline = finding.service === undefined ? [] : deploymentsOf(serviceKey(finding.service), facts);
  const affected = finding.affected?.slice(0, AFFECTED_MAX);
  return { ...finding, ...(affected && { affected }), ...(timeline.length > 0 && { timeline }) };
}

/** A slowdown keeps its cause when callers give up, and need not have lasted then. */
function explainTimeouts(failures: readonly Finding[], slowdowns: SlowdownMemory, facts: Facts): Finding[] {
  const diagnose = diagnoserOf(facts);
  return failures
    .filter((one) => isOfTimeouts(one, facts))
    .flatMap((failure) => {
      const { key } = failure;
      const slowdown = slowdowns.known.get(key)?.slowdown ?? diagnose(nameIn(key));
      if (slowdown?.key !== key || ['unknown', 'connection'].includes(slowdown.root.fault)) return [];
      return fitted(explained(failure, findingOf([slowdown], facts, facts.reports?.nowMs ?? 0)));
    });
}

const explained = (timeouts: Finding, slowdown: Finding): Finding => ({
  ...joined({ ...timeouts, reason: timeouts.reason.replace(NOT_KNOWN, '').trim() }, slowdown),
  fault: timeouts.fault,
  cause: slowdown.cause,
  advice: slowdown.advice,
});

/** A service has one problem. The new fault makes it news. */
const joined = (failure: Finding | undefined, slowdown: Finding): Finding =>
  failure === undefined
    ? slowdown
    : {
        ...failure,
        fault: slowdown.fault,
        title: `${failure.title}, and ${slowdown.title}`,
        reason: `${failure.reason} ${slowdown.reason}`,
        advice: `${failure.advice} ${slowdown.advice}`,
      };
