/** Finds out from a setting, or from the name of its pod, that a process is the run of a job. Pure. */
import { posix } from 'node:path';
import type { Run } from '@muster/contracts';
import { type Environment, valueOf } from '../identity/variables.js';

export type JobIdentity = Omit<Run, 'ageMs'>;

/**
 * Kubernetes names the pod of a CronJob after it, the minute since 1970 for which it was scheduled, and five random
 * characters. An indexed Job adds its index, and leaves the characters out of the host name. The hash in the name of a
 * Deployment's pod never begins with 2 or 3.
 */
const POD_OF_CRON_JOB = /^(.+)-[23]\d{7}-(?:[a-z\d]{5}|\d+)$/;

export const fitJobName = (name: string): string => name.replaceAll(/[^\w.-]+/g, '-').slice(0, 63);

/** `MUSTER_JOIN=start` says that a process is a member, also in the pod of a CronJob. */
export function findDeclaredJob(env: Environment, hostName: string): JobIdentity | undefined {
  const mayBeInCronJob = env['KUBERNETES_SERVICE_HOST'] !== undefined && valueOf(env, 'MUSTER_JOIN') !== 'start';
  const cronJob = mayBeInCronJob ? POD_OF_CRON_JOB.exec(hostName)?.[1] : undefined;
  const name = valueOf(env, 'MUSTER_JOB') ?? cronJob;
  if (name === undefined) return undefined;
  return { job: fitJobName(name), evidence: cronJob === undefined ? 'declared' : 'scheduled' };
}

/** Both `dist/invoices.js` and `dist/invoices/main.js` give `invoices`. */
export function nameJobAfterFile(file: string): string {
  const { name, dir } = posix.parse(file.replaceAll('\\', '/'));
  const folder = posix.basename(dir);
  const isNamedByFolder = ['index', 'main'].includes(name) && !['', 'dist', 'build', 'src', 'lib'].includes(folder);
  return fitJobName(isNamedByFolder ? folder : name);
}
