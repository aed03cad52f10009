/**
 * Says why no stack may be sampled in a process. Pure.
 *
 * A sample opens and closes a session of the inspector. Whenever any session closes, V8 forgets the ids by which heap
 * snapshots are compared and stops tracking allocations, and some releases of Node stop tracking network requests.
 */
export interface ProcessFacts {
  /** The options of Node, from the command line and from `NODE_OPTIONS`. */
  readonly options: readonly string[];
  readonly hasPermissionModel: boolean;
  readonly isMainThread: boolean;
}

/** Each of these completes the sentence "… are switched off, because". */
export const OBSTACLES = {
  permissionModel: "Node's permission model is on",
  otherThread: 'the agent does not run in the main thread',
  noInspector: 'this build of Node has no inspector',
  debugger: 'a sample would disturb the debugger',
  snapshots: 'a sample would spoil the heap snapshots of the program',
  ownSession: "a sample would disturb the program's own inspector session",
} as const;

const OBSTACLE_OF_OPTION = new Map([
  ...['--heapsnapshot-signal', '--heapsnapshot-near-heap-limit', '--track-heap-objects'].map(
    (option) => [option, `a sample would spoil the heap snapshots of ${option}`] as const,
  ),
  ...['--cpu-prof', '--heap-prof', '--prof'].map(
    (option) => [option, `samples would show in the profile of ${option}`] as const,
  ),
  ['--frozen-intrinsics', 'no stack can be read under --frozen-intrinsics'],
]);

/** What these commands of the inspector begin, the end of another session undoes. CPU profiles and coverage survive it. */
const FRAGILE_COMMANDS = new Set<unknown>([
  'HeapProfiler.takeHeapSnapshot',
  'HeapProfiler.startTrackingHeapObjects',
  'HeapProfiler.getHeapObjectId',
  'Network.enable',
]);

export const isFragileCommand = (method: unknown): boolean => FRAGILE_COMMANDS.has(method);

export function obstacleAtStart({ options, hasPermissionModel, isMainThread }: ProcessFacts): string | undefined {
  // Node aborts the process if a thread connects to a main thread that lacks the permission to be inspected.
  if (hasPermissionModel) return OBSTACLES.permissionModel;
  // A session always reaches the main thread of the process, whose snapshots another thread cannot see.
  if (!isMainThread) return OBSTACLES.otherThread;
  return options.map((option) => OBSTACLE_OF_OPTION.get(option)).find((obstacle) => obstacle !== undefined);
}
