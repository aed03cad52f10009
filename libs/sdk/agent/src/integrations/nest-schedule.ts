/** The methods that `@nestjs/schedule` runs. It catches their errors, so the hook lies inside its `try`. */
import { isEnabled } from '../hooks/disabled.js';
import { before, fieldsOf, type Method, oncePerPrototype, safely } from '../hooks/guards.js';
import { noteSchedule } from '../observe/subscriptions.js';
import { Tasks } from '../observe/tasks.js';
import type { Integration } from './integration.js';

interface Explorer {
  readonly metadataAccessor: { getSchedulerType(method: unknown): unknown };
}

/** `SchedulerType.TIMEOUT`, which runs once. */
const TIMEOUT = 2;
/** A job that has never succeeded hangs after this time, if its schedule has started it so often. */
const NEVER_ENDS = { afterMs: 300_000, runs: 4 };

function observed(method: Method, name: string): Method {
  const rule = { name, limitMs: Infinity };
  let runCount = 0;
  return function (...args) {
    if (++runCount === NEVER_ENDS.runs) rule.limitMs = NEVER_ENDS.afterMs;
    const task = safely(() => Tasks.current?.begin(rule));
    return task === undefined ? method.apply(this, args) : task.runAwaited(() => method.apply(this, args));
  };
}

const patch = oncePerPrototype((prototype) => {
  // Another decorator may have replaced the method with a function of any name.
  let key: unknown;
  before(prototype, 'lookupSchedulers', (_, args) => (key = args[1]));
  before(prototype, 'wrapFunctionInTryCatchBlocks', (explorer: Explorer, args) => {
    const [method, instance] = args as [Method, object];
    args[0] = observed(method, `job ${instance.constructor.name}.${String(key)}`);
    if (explorer.metadataAccessor.getSchedulerType(method) !== TIMEOUT) noteSchedule();
  });
});

const patchClass = ({ prototype }: { readonly prototype: object }): void => patch(prototype);

/** For `AgentModule`, which may be loaded after the scheduler. Call it before modules are initialised. */
export function observeIfScheduler(type: unknown): void {
  if (fieldsOf(type).name === 'ScheduleExplorer' && isEnabled('@nestjs/schedule')) patchClass(type as Method);
}

export const nestSchedule: Integration = {
  module: '@nestjs/schedule',
  majors: [4, 12],
  patches: {},
  classes: { ScheduleExplorer: patchClass },
};
