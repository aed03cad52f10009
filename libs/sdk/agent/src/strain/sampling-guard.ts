/** Stops the sampling of stacks for the life of the process, as soon as a sample could harm it. */
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { isMainThread } from 'node:worker_threads';
import { isEnabled } from '../hooks/disabled.js';
import { before, fieldsOf, safely } from '../hooks/guards.js';
import { onProcess } from '../hooks/process-events.js';
import { ownOptionNames } from '../runtime/node-options.js';
import { isFragileCommand, obstacleAtStart, OBSTACLES } from './sampling-obstacles.js';
import { SessionGate } from './session-gate.js';

type Inspector = typeof import('node:inspector');

const SNAPSHOT_FUNCTIONS = ['writeHeapSnapshot', 'getHeapSnapshot', 'setHeapSnapshotNearHeapLimit'];

let gate: SessionGate | undefined;
let obstacle: string | undefined;

const load = (name: string): unknown => createRequire(import.meta.url)(name);
/** Throws in builds of Node that have no inspector. */
export const loadInspector = (): Inspector => load('node:inspector') as Inspector;

/** Says what is switched off and why, unless the user has switched it off. */
export const samplingNotice = (): string | undefined =>
  obstacle && `stalls and hot-function are switched off, because ${obstacle}`;

/** The first call should precede the application, which may keep its own references to the functions of `node:v8`. */
export function guardSampling(): SessionGate {
  if (gate !== undefined) return gate;
  gate = new SessionGate();
  if (!isEnabled('stalls')) gate.close();
  else watchForObstacles();
  return gate;
}

function stopSampling(reason: string): void {
  obstacle ??= reason;
  gate?.close();
}

function watchForObstacles(): void {
  const hasPermissionModel = fieldsOf(process).permission !== undefined;
  const atStart = obstacleAtStart({ options: ownOptionNames(), hasPermissionModel, isMainThread });
  if (atStart !== undefined) return stopSampling(atStart);
  const inspector = safely(loadInspector);
  if (inspector === undefined) return stopSampling(OBSTACLES.noInspector);
  if (inspector.url() !== undefined) return stopSampling(OBSTACLES.debugger);
  watchForDebugger();
  watchForSnapshots();
  // The class with promises keeps the `post` that its base had when it was loaded.
  for (const { Session } of [load('node:inspector/promises') as Inspector, inspector])
    before(Session.prototype, 'post', (_, [method]) => isFragileCommand(method) && stopSampling(OBSTACLES.ownSession));
}

/** Node emits this when SIGUSR1 or `inspector.open` opens the port, even while the event loop is blocked. */
function watchForDebugger(): void {
  onProcess('internalMessage', (message: unknown) => {
    if (fieldsOf(message).cmd === 'NODE_DEBUG_ENABLED') stopSampling(OBSTACLES.debugger);
  });
}

function watchForSnapshots(): void {
  const v8 = load('node:v8');
  for (const name of SNAPSHOT_FUNCTIONS) before(v8, name, () => stopSampling(OBSTACLES.snapshots));
  // Without this, an ES module that has imported these functions by name would bypass the wrappers.
  syncBuiltinESMExports();
}
