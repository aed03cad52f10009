/** Finds jobs, scripts and programs whose runs fail, and those that have missed their time. */
import { type BaselinesView, JOB_LATE, RUN_FAILURE_KEPT_MS } from '@muster/reports';
import { extractKeyName, type Facts, isDealtWith, type Script } from '../input/facts.js';
import type { JudgedProblem } from '../input/past.js';
import type { Context } from '../topology/topology.js';
import type { JobSymptom, MissedSymptom, RunSymptom } from './symptom.js';

/**
 * A new leader hears of every job and script within these times. A script reports only when it runs, perhaps weekly.
 */
const SEEN_WITHIN_MS = { job: 60_000, script: 8 * 86_400_000 };

const indexJobsByKey = ({ jobs = [], scripts = [] }: Facts): Map<string, Script> =>
  new Map([
    ...jobs.map((job) => [`job/${job.service}/${job.name}`, job] as const),
    ...scripts.map((script) => [`script/${script.service}/${script.name}`, script] as const),
  ]);

export function findJobSymptoms({ facts }: Context): JobSymptom[] {
  return [...indexJobsByKey(facts)].flatMap(([key, job]): JobSymptom | [] => {
    const { failure } = job;
    if (failure === null) return [];
    return { kind: 'job', key, job: { ...job, failure }, isMaterial: true, sinceUnixMs: facts.nowUnixMs };
  });
}

const buildJobKey = (service: string, name: string): string => `job/${service}/${name.replace(/^job /, '')}`;

/** A failure that a retry may still make up for opens no problem, but keeps one open. */
export function findRunSymptoms({ facts, past }: Context): RunSymptom[] {
  return [...(facts.reports?.baselines ?? [])].flatMap(([service, { programs }]) =>
    programs.listFailed(facts.nowUnixMs).flatMap((failed): RunSymptom | [] => {
      const key = buildJobKey(service, failed.name);
      const isReported = past.findProblem(key)?.faultKind === 'run-failed';
      if (isDealtWith(key, failed.atUnixMs, facts) || (failed.awaitsRetry && !isReported)) return [];
      const sinceUnixMs = Math.round(failed.firstAtUnixMs);
      return { kind: 'run', key, job: { ...failed, service }, isMaterial: true, sinceUnixMs };
    }),
  );
}

export function findMissedSymptoms({ facts, past }: Context): MissedSymptom[] {
  const { nowUnixMs, reports } = facts;
  return [...(reports?.baselines ?? [])].flatMap(([service, { jobs, programs }]) =>
    [...jobs.listMissed(nowUnixMs), ...programs.listMissed(nowUnixMs)].flatMap((missed): MissedSymptom | [] => {
      const key = buildJobKey(service, missed.name);
      const isOld =
        missed.isProgram === true &&
        missed.longestRunMs === undefined &&
        missed.sinceMs > JOB_LATE.learned.mostMs + RUN_FAILURE_KEPT_MS &&
        !past.open.has(key);
      if (isOld || isDealtWith(key, missed.dueAtUnixMs, facts)) return [];
      const sinceUnixMs = Math.round(missed.dueAtUnixMs);
      return { kind: 'missed', key, job: { ...missed, service }, isMaterial: true, sinceUnixMs };
    }),
  );
}

/**
 * True if a failed run, or a crash at start, has been followed by no good run and by no member that serves. This rests
 * on the stored problem, so it also holds for a leader that has never heard of the failure.
 */
export function isUnmended(problem: JudgedProblem, { facts, topology }: Context): boolean {
  const { key, service = '', faultKind, openedAtUnixMs, affected = [] } = problem;
  const findPrograms = (name: string): BaselinesView['programs'] | undefined =>
    facts.reports?.baselines.get(name)?.programs;
  const hasNotStarted = (name: string): boolean =>
    topology.getService(name).servingCount === 0 && findPrograms(name)?.isStartMended(openedAtUnixMs) !== true;
  const job = key.slice(key.lastIndexOf('/') + 1);
  if (faultKind === 'run-failed') return findPrograms(service)?.isMended(job, openedAtUnixMs) !== true;
  if (faultKind === 'start') return hasNotStarted(service);
  // Crashes at start may be all that is known of a server. Nothing says that it is back until somebody calls it.
  if (faultKind !== 'connections-dropped') return false;
  const isCalled = topology.targets.some((target) => target.key === key && target.calls.length > 0);
  const victims = affected.map((victim) => extractKeyName(victim.key));
  return !isCalled && victims.some((name) => findPrograms(name)?.hasCrashedAtStart === true && hasNotStarted(name));
}

/**
 * True if the problem of a job must stay open for lack of evidence. The problem may close when a run succeeds, or when
 * the leader has watched for long enough to know that nobody runs the job any more.
 */
export function isJobUnjudged(key: string, facts: Facts): boolean {
  const job = indexJobsByKey(facts).get(key);
  if (job !== undefined) return !job.isWell;
  const watchedMs = facts.nowUnixMs - facts.sinceUnixMs;
  return watchedMs < SEEN_WITHIN_MS[key.startsWith('job/') ? 'job' : 'script'];
}
