/** Exports what other processes, such as the command line, need to know about the preload. */
import { hostname } from 'node:os';
import type { Ending } from '@muster/contracts';
import { keepReportingRun, sendExit } from '../engine/send-exit.js';
import { findDeclaredJob, type JobIdentity } from '../exits/job-names.js';
import { runDeliveryOf, senderOfRun } from '../exits/run-reports.js';
import { type Environment, valueOf } from '../identity/variables.js';
import { followSeeds, type Seeds } from '../lane/discovery.js';
import type { AgentOptions } from '../options/options.js';
import { type Invocation, readProgram } from './read-program.js';
import { PARENT_VARIABLE, parentMark, serviceOf, tagsIn } from './settings.js';
import { askPreload, CAN_ASK_PRELOADS } from './status.js';

/** These functions exist for `muster run`, `muster lease` and `muster doctor`. A member does not need them. */
export const preloads = {
  canAsk: CAN_ASK_PRELOADS,
  ask: askPreload,
  followSeeds,
  /** Returns the service that a process with this invocation would join, or undefined if the process is a tool. */
  serviceOf(invocation: Invocation): string | undefined {
    const program = readProgram(invocation);
    return program.kind === 'tool' ? undefined : serviceOf(invocation.env, program);
  },
  /** Returns an environment in which a child's preload does not join, because its parent is the member. */
  passiveIn: (env: Environment): Environment => ({ ...env, [PARENT_VARIABLE]: parentMark(env) }),
};

/** These functions exist for `muster run`, to report the run of a job. A member does not need them. */
export const runs = {
  /** Returns the job of which this process is a run, as `MUSTER_JOB` or the name of its pod gives it. */
  findJob: (env: Environment): JobIdentity | undefined => findDeclaredJob(env, hostname()),
  /** Names the service after the job, for a job whose service no setting names. */
  nameService: ({ job }: JobIdentity): string => serviceOf({}, { name: job }) ?? 'jobs',
  readTags: (env: Environment): Record<string, string> => tagsIn(valueOf(env, 'MUSTER_NODE_TAGS')),
  /** Reports this process as a run. Returns a function that reports its end, and never rejects. */
  begin(options: AgentOptions, identity: JobIdentity, seeds: Seeds): (ending: Ending) => Promise<void> {
    const sender = { ...senderOfRun(options), coordinators: [], seeds };
    const stop = keepReportingRun(runDeliveryOf(sender, identity, { state: 'running' }));
    return (ending) => {
      stop();
      return sendExit(runDeliveryOf(sender, identity, { state: 'ended', ending }));
    };
  },
};
