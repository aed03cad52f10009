/** Decides which memory settings a process lacks that Node and glibc read only at its start. Pure. */

type Environment = Readonly<Record<string, string | undefined>>;

/** How this process was started. */
export interface Launch {
  readonly execArgv: readonly string[];
  readonly env: Environment;
  readonly pid: number;
  readonly platform: string;
  /** The memory of the container, or else of the machine. */
  readonly memoryBytes: number;
  /** A parent such as pm2 talks to the process over a channel, which a restart would close. */
  readonly hasChannel: boolean;
}

export interface Restart {
  readonly execArgv: readonly string[];
  readonly env: Environment;
}

/** With at most this much memory, V8 keeps the young generation and the growth of the heap small by itself. */
const SMALL_MEMORY_BYTES = 2 * 1024 ** 3;

export const hasMuchMemory = ({ memoryBytes }: Launch): boolean => memoryBytes > SMALL_MEMORY_BYTES;

export const semiSpaceOption = (sizeMib: number): string => `--max-semi-space-size=${sizeMib}`;

/** Without these settings, glibc keeps tens of MiB of freed memory. */
const MALLOC_SETTINGS = {
  MALLOC_ARENA_MAX: '2',
  // This is glibc's initial value. Unless it is set, it grows, and large buffers are then not returned to the system.
  MALLOC_MMAP_THRESHOLD_: '131072',
};

/**
 * A restart keeps the process id, and leaves it in this variable. The settings themselves are no sign of a restart,
 * because glibc removes them from a program that has a capability from `setcap`.
 */
const RESTARTED_PID = '_MUSTER_RESTARTED_PID';

/**
 * Whoever sizes the young generation has made a choice, which is kept. A restart would detach a debugger, and the
 * permission model forbids it.
 */
const OPTIONS_AGAINST_RESTART = /--(max-semi-space-size|min-semi-space-size|max-heap-size|inspect|permission)/;

/** Returns all options of Node in one text. Node takes `_` for `-` in the name of an option. */
export const joinOptions = ({ execArgv, env }: Launch): string =>
  [...execArgv, env['NODE_OPTIONS']].join(' ').replaceAll('_', '-');

/** Returns null if nothing is missing, or if the process must go on as it was started. */
export function planRestart(launch: Launch, semiSpaceMib: number): Restart | null {
  const { execArgv, env, pid, platform, hasChannel } = launch;
  if (env[RESTARTED_PID] === String(pid)) return null;
  if (platform !== 'linux' || hasChannel || OPTIONS_AGAINST_RESTART.test(joinOptions(launch))) return null;
  const options = hasMuchMemory(launch) ? [semiSpaceOption(semiSpaceMib)] : [];
  const missingSettings = Object.entries(MALLOC_SETTINGS).filter(([name]) => env[name] === undefined);
  if (options.length === 0 && missingSettings.length === 0) return null;
  return {
    execArgv: [...options, ...execArgv],
    env: { ...env, ...Object.fromEntries(missingSettings), [RESTARTED_PID]: String(pid) },
  };
}
