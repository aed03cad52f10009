/** Jobs and scripts under a lease whose runs keep failing. */
import type { Facts, Script } from '../input/facts.js';
import type { Context } from '../topology/topology.js';
import type { JobSymptom } from './symptom.js';

/** A new leader gets a report within this time: from the instances of every job, and from a weekly script's next run. */
const SEEN_WITHIN_MS = { job: 60_000, script: 8 * 86_400_000 };

const byKey = ({ jobs = [], scripts = [] }: Facts): Map<string, Script> =>
  new Map([
    ...jobs.map((one) => [`job/${one.service}/${one.name}`, one] as const),
    ...scripts.map((one) => [`script/${one.service}/${one.name}`, one] as const),
  ]);

export const ofJobs = ({ facts }: Context): JobSymptom[] =>
  [...byKey(facts)].flatMap(([key, job]): JobSymptom | [] =>
    job.failure === null
      ? []
      : { kind: 'job', key, job: { ...job, failure: job.failure }, isMaterial: true, sinceUnixMs: facts.nowUnixMs },
  );

/** Its problem closes when a run succeeds, or when nobody runs it any more. */
export function isJobUnjudged(key: string, facts: Facts): boolean {
  const hasSeenAll = facts.nowUnixMs - facts.sinceUnixMs >= SEEN_WITHIN_MS[key.startsWith('job/') ? 'job' : 'script'];
  return !(byKey(facts).get(key)?.isWell ?? hasSeenAll);
}
