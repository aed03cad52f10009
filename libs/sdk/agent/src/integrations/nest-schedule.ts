/**
 * Observes the methods that `@nestjs/schedule` runs. The hook lies inside the scheduler's `try` block, because the
 * scheduler catches the errors of those methods.
 */
import { isEnabled } from '../hooks/disabled.js';
import { after, before, fieldsOf, type Method, oncePerPrototype, safely } from '../hooks/guards.js';
import { type CronFields, findLongestPauseMs } from '../observe/cron-pauses.js';
import { type Schedule, type ScheduledJob, scheduledJobs } from '../observe/scheduled-jobs.js';
import { noteSchedule } from '../observe/subscriptions.js';
import { Tasks } from '../observe/tasks.js';
import type { Integration } from './integration.js';

/** Describes a job of the package `cron`. Before version 4, `isActive` is called `running`. */
interface CronJob {
  readonly cronTime: CronFields & { readonly realDate?: boolean };
  readonly isActive?: boolean;
  readonly running?: boolean;
  nextDate(): unknown;
}

interface Entry {
  readonly target: unknown;
  readonly ref?: unknown;
  readonly timeout?: number;
  readonly options?: { readonly disabled?: boolean; readonly initialDelay?: number };
}

type Kind = 'cronJobs' | 'intervals';

interface Orchestrator extends Readonly<Record<Kind, Readonly<Record<string, Entry>>>> {
  readonly schedulerRegistry: Readonly<Record<Kind, ReadonlyMap<string, unknown>>>;
}

interface Explorer {
  readonly schedulerOrchestrator: Orchestrator;
  readonly metadataAccessor: { getSchedulerType(method: unknown): unknown };
}

/** This number is `SchedulerType.TIMEOUT`, the type of a job that runs only once. */
const TIMEOUT = 2;
/** A job that has never succeeded counts as hanging after `afterMs`, once its schedule has started it `runs` times. */
const NEVER_ENDS = { afterMs: 300_000, runs: 4 };

function observeJob(method: Method, name: string, job: ScheduledJob | undefined): Method {
  const rule = { name, limitMs: Infinity };
  let runCount = 0;
  return function (...args) {
    if (++runCount === NEVER_ENDS.runs) rule.limitMs = NEVER_ENDS.afterMs;
    const end = job?.begin();
    const task = safely(() => Tasks.current?.begin(rule));
    if (task === undefined) {
      end?.(false);
      return method.apply(this, args);
    }
    return task.runAwaited(() => method.apply(this, args), {
      succeeded() {
        end?.(false);
        task.succeeded();
      },
      failed(error) {
        end?.(true);
        task.failed(error);
      },
    });
  };
}

/** Schedules are cached by `cronTime`, because that object is replaced when a program gives a job another time. */
const scheduleOfTime = new WeakMap<object, Schedule>();

function readCron({ ref, options }: Entry, hasRun: boolean): Schedule | undefined {
  const cron = ref as CronJob;
  const awaitsStart = Boolean(options?.disabled || options?.initialDelay) && !(cron.isActive ?? cron.running);
  const runsOnce = cron.cronTime.realDate === true;
  if (runsOnce || (awaitsStart && !hasRun)) return undefined;
  if (!scheduleOfTime.has(cron.cronTime))
    scheduleOfTime.set(cron.cronTime, {
      measureNextInMs: () => Number(cron.nextDate()) - Date.now(),
      pauseMsMax: findLongestPauseMs(cron.cronTime),
    });
  return scheduleOfTime.get(cron.cronTime);
}

/** Reads the schedule from the scheduler's own entry for `target`, which gets its timer when the application starts. */
function followSchedule(job: ScheduledJob, orchestrator: Orchestrator, target: unknown): void {
  let interval: Schedule | undefined;
  job.findSchedule = () => {
    for (const kind of ['cronJobs', 'intervals'] as const) {
      const [key = '', entry] = Object.entries(orchestrator[kind]).find(([, other]) => other.target === target) ?? [];
      if (entry?.ref === undefined) continue;
      // A job has no schedule once the program has replaced its timer, because the new timer runs unobserved code.
      const isReplaced = (orchestrator.schedulerRegistry[kind].get(key) ?? entry.ref) !== entry.ref;
      if (isReplaced) return undefined;
      if (kind === 'cronJobs') return readCron(entry, job.runs > 0);
      return (interval ??= { everyMs: Math.max(1, Number(entry.timeout)) });
    }
    return undefined;
  };
}

const patch = oncePerPrototype((prototype) => {
  // A job is named after its property key, because another decorator may have given the method any name.
  let key: unknown;
  let job: ScheduledJob | undefined;
  before(prototype, 'lookupSchedulers', (_, args) => ([key, job] = [args[1], undefined]));
  before(prototype, 'wrapFunctionInTryCatchBlocks', (explorer: Explorer, args) => {
    const [method, instance] = args as [Method, object];
    const name = `job ${instance.constructor.name}.${String(key)}`;
    const repeats = explorer.metadataAccessor.getSchedulerType(method) !== TIMEOUT;
    job = repeats ? scheduledJobs.declare(name) : undefined;
    args[0] = observeJob(method, name, job);
    if (repeats) noteSchedule();
  });
  after(prototype, 'wrapFunctionInTryCatchBlocks', (target: unknown, { schedulerOrchestrator }: Explorer) => {
    if (job !== undefined) followSchedule(job, schedulerOrchestrator, target);
  });
});

const patchClass = ({ prototype }: { readonly prototype: object }): void => patch(prototype);

/**
 * Patches the scheduler if `type` is its explorer. `AgentModule` needs this when it loads after the scheduler, and must
 * call it before modules are initialised.
 */
export function observeIfScheduler(type: unknown): void {
  if (fieldsOf(type).name === 'ScheduleExplorer' && isEnabled('@nestjs/schedule')) patchClass(type as Method);
}

export const nestSchedule: Integration = {
  module: '@nestjs/schedule',
  majors: [4, 12],
  patches: {},
  classes: { ScheduleExplorer: patchClass },
};
