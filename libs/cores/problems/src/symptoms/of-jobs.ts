/** Finds jobs and scripts under a lease whose runs keep failing, and scheduled jobs that have missed their time. */
import type { Facts, Script } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import type { JobSymptom, MissedSymptom } from './symptom.js';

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

export function findMissedSymptoms({ name: service }: Service, { facts }: Context): MissedSymptom[] {
  return (facts.reports?.baselines.get(service)?.jobs.listMissed(facts.nowUnixMs) ?? []).map((missed) => ({
    kind: 'missed',
    key: `job/${service}/${missed.name.replace(/^job /, '')}`,
    job: { ...missed, service },
    isMaterial: true,
    sinceUnixMs: Math.round(missed.dueAtUnixMs),
  }));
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
