/** Finds out, from a setting or from the name of its pod, that a process is the run of a job. This file is pure. */
import { posix } from 'node:path';
import type { Run } from '@muster/contracts';
import { type Environment, valueOf } from '../identity/variables.js';

export type JobIdentity = Omit<Run, 'ageMs'>;

/**
 * The name of a CronJob's pod consists of the job's name, the scheduled minute since 1970, and five random characters.
 * In the host name of an indexed Job, the index replaces those characters. A Deployment's pod does not match, because
 * its hash never begins with 2 or 3. Neither does a StatefulSet's with a date such as 20270105, which as a minute lies
 * in 2008.
 */
const POD_OF_CRON_JOB = /^(.+)-(?:29|3\d)\d{6}-(?:[a-z\d]{5}|\d+)$/;

export const fitJobName = (name: string): string => name.replaceAll(/[^\w.-]+/g, '-').slice(0, 63);

/** Returns the job that `MUSTER_JOB` or the pod's name gives. With `MUSTER_JOIN=start` the pod's name is ignored. */
export function findDeclaredJob(env: Environment, hostName: string): JobIdentity | undefined {
  const mayBeInCronJob = env['KUBERNETES_SERVICE_HOST'] !== undefined && valueOf(env, 'MUSTER_JOIN') !== 'start';
  const cronJob = mayBeInCronJob ? POD_OF_CRON_JOB.exec(hostName)?.[1] : undefined;
  const name = valueOf(env, 'MUSTER_JOB') ?? cronJob;
  if (name === undefined) return undefined;
  return { job: fitJobName(name), evidence: cronJob === undefined ? 'declared' : 'scheduled' };
}

/**
 * Returns the CronJob that a pod such as `invoices-manual-x7k2p` was started from by hand. A Deployment may have such a
 * name too, so it only names a process that has shown itself to be a job.
 */
export const findManualJob = (env: Environment, hostName: string): string | undefined =>
  env['KUBERNETES_SERVICE_HOST'] === undefined ? undefined : /^(.+?)-manual-/.exec(hostName)?.[1];

/** Names a job after its main file. Both `dist/invoices.js` and `dist/invoices/main.js` give `invoices`. */
export function nameJobAfterFile(file: string): string {
  const { name, dir } = posix.parse(file.replaceAll('\\', '/'));
  const folder = posix.basename(dir);
  const isNamedByFolder = ['index', 'main'].includes(name) && !['', 'dist', 'build', 'src', 'lib'].includes(folder);
  return fitJobName(isNamedByFolder ? folder : name);
}
