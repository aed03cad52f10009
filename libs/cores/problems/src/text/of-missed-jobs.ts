/** Words a scheduled job that has missed its time, or whose run hangs. */
import { formatMs, formatWork, TimeZone } from '@muster/explain';
import { formatResolveCommand } from '@muster/report-texts';
import type { MissedSymptom } from '../symptoms/symptom.js';
import type { Wording } from './words.js';

/** A time is rounded, because one that is derived from an age may lie a moment before the full second. */
const formatMoment = (unixMs: number): string =>
  `${TimeZone.find('UTC')?.formatMoment(1000 * Math.round(unixMs / 1000))} UTC`;

export const wordMissedJob: Wording<'missed'> = ({ key, symptoms }) => {
  const { job } = symptoms[0] as MissedSymptom;
  const { service, name, startedAtUnixMs, dueAtUnixMs, isDeclared, isProgram, longestRunMs } = job;
  if (longestRunMs !== undefined)
    return {
      title: `${service}: ${formatWork(name)} is not finishing`,
      reason: `The run that began at ${formatMoment(startedAtUnixMs)} has not ended. The longest recent run took ${formatMs(longestRunMs)}.`,
      advice: `Check what that run waits for, such as a lock or a call without a timeout. Then ${isProgram ? 'stop it' : `restart the member of ${service} that runs it`}. If it may take so long, run ${formatResolveCommand(key)}`,
    };
  // An agent asks its scheduler some seconds after a run, so a very frequent job may have been due a little earlier.
  const expectation = isDeclared ? 'Its schedule demands the next run by' : 'Its earlier runs suggest the next one by';
  return {
    title: `${service}: ${formatWork(name)} has missed its run`,
    reason: `It last ran at ${formatMoment(startedAtUnixMs)}. ${expectation} ${formatMoment(dueAtUnixMs)}, but Muster has not seen it begin.`,
    advice: isProgram
      ? `Check what starts the job, such as its CronJob, and whether its process can start. The next run resolves this. If the job was removed, run ${formatResolveCommand(key)}`
      : `Check whether ${service} has stopped the job's timer, or was restarting when it was due. A restart sets the timer again. This is resolved when the job runs, or when a release removes it.`,
  };
};
