/**
 * `muster up`: a whole cluster on this machine as separate processes, in the foreground, until Ctrl-C or `muster down`.
 *
 * Composition only: cluster-plan chooses the processes, local-cluster supervises them, and up-view prints.
 */
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { messageOf, savedText } from '@muster/base';
import { watchCluster } from '../../cluster-client/watch-stream.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { childEnvironment, NODE_ARGS } from '../../local-cluster/child-environment.js';
import {
  COORDINATOR_COUNTS,
  coordinatorName,
  coordinatorUrlsAt,
  gatewayUrlAt,
  planCluster,
  portClash,
} from '../../local-cluster/cluster-plan.js';
import { secretOf } from '../../local-cluster/cluster-secret.js';
import { removeSockets, serveControl, socketFolder } from '../../local-cluster/control-socket.js';
import { databaseTemplateFor, seedDatabase } from '../../local-cluster/database-template.js';
import { leftovers, untilGone } from '../../local-cluster/leftovers.js';
import { LocalCluster, StartFailed } from '../../local-cluster/local-cluster.js';
import { type TakenPort, takenPorts } from '../../local-cluster/ports.js';
import { isSameProcess, startTokenOf } from '../../local-cluster/process-identity.js';
import type { ProcessSpec } from '../../local-cluster/process-spec.js';
import { programsAt } from '../../local-cluster/programs.js';
import { type ClusterState, DEFAULT_HOME, readState, removeState, writeState } from '../../local-cluster/state-file.js';
import { controlHandler } from './up-control.js';
import { UpView } from './up-view.js';

/** Sample records of each producer, so that the page of a new cluster has something to show. */
const SAMPLES_PER_SECOND = 5;

export interface UpOptions {
  readonly coordinators: number;
  readonly nodes: number;
  readonly producers: number;
  readonly gateways: number;
  readonly portOffset: number;
  readonly rate: number | null;
  readonly data: string | undefined;
  readonly fresh: boolean;
  readonly config?: string;
}

const programs = programsAt();

export async function runUp(context: CliContext, options: UpOptions): Promise<ExitCode> {
  if (process.platform === 'win32')
    throw new CliError(EXIT.failed, 'a local cluster needs Unix sockets and signals: on Windows, use WSL 2 or Docker');
  const home = resolve(context.cwd, options.data ?? DEFAULT_HOME);
  const env = { ...context.env, ...configVariable(context, options.config) };
  const stop = context.stopRequested;
  await refuseSecondCluster(context, home);
  if (!options.fresh) refuseMinority(home, options.coordinators);
  const sockets = inFolder(home, () => socketFolder(home));
  try {
    const secret = inFolder(home, () => secretOf(home));
    const specs = planCluster({
      coordinatorCount: options.coordinators,
      secret,
      nodeCount: options.nodes,
      producerCount: options.producers,
      gatewayCount: options.gateways,
      portOffset: options.portOffset,
      ratePerSecond: options.rate ?? (isRateConfigured(env) ? null : SAMPLES_PER_SECOND),
      home,
      busSocket: join(sockets.folder, 'bus.sock'),
      programOf: programs.pathOf,
    });
    await refuseTakenPorts(specs, options.portOffset);
    inFolder(home, () => prepareFolders(home, specs, options.fresh));
    const coordinatorUrls = coordinatorUrlsAt(options.portOffset, options.coordinators);
    return await runCluster(context, {
      home,
      env,
      specs,
      socketFolder: sockets.folder,
      gatewayUrl: gatewayUrlAt(options.portOffset),
      coordinatorUrls,
      secret,
      stop,
    });
  } finally {
    removeState(home);
    sockets.remove();
  }
}

function configVariable({ cwd, terminal }: CliContext, file: string | undefined): CliContext['env'] {
  if (file === undefined) return {};
  const path = resolve(cwd, file);
  if (!existsSync(path))
    throw new CliError(EXIT.usage, `--config: there is no file ${path}; \`${terminal.command} init\` writes one`);
  return { MUSTER_CONFIG: path };
}

/** A rate in the user's environment or file takes precedence over that of a local cluster. */
function isRateConfigured({ MUSTER_PRODUCER_RATE_PER_SECOND: rate, MUSTER_CONFIG: file }: CliContext['env']): boolean {
  if (rate) return true;
  if (file === undefined || !existsSync(file)) return false;
  try {
    return /^[^#\n]*ratePerSecond/m.test(savedText(readFileSync(file)));
  } catch (error) {
    throw new CliError(EXIT.usage, `${file} cannot be read: ${messageOf(error)}`);
  }
}

/** Turns file system errors into a `CliError` that suggests another folder. */
function inFolder<T>(home: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (typeof error !== 'object' || error === null || !('syscall' in error)) throw error;
    throw new CliError(
      EXIT.failed,
      `cannot keep a cluster in ${home}: ${messageOf(error)}. Choose another folder with --data.`,
      { cause: error },
    );
  }
}

function prepareFolders(home: string, specs: readonly ProcessSpec[], isFresh: boolean): void {
  if (isFresh) for (const folder of ['data', 'logs']) rmSync(join(home, folder), { recursive: true, force: true });
  for (const { name, role } of specs) {
    mkdirSync(join(home, 'data', name), { recursive: true });
    if (role === 'consumer') seedDatabase(databaseTemplateFor(import.meta.dirname), join(home, 'data', name, 'pglite'));
  }
}

interface Running {
  readonly env: CliContext['env'];
  readonly home: string;
  readonly specs: readonly ProcessSpec[];
  readonly socketFolder: string;
  readonly gatewayUrl: string;
  readonly coordinatorUrls: readonly string[];
  /** Lets `up` watch its own coordinators, whichever tokens they have. */
  readonly secret: string;
  readonly stop: AbortSignal;
}

async function runCluster(context: CliContext, running: Running): Promise<ExitCode> {
  const { home, specs, gatewayUrl, coordinatorUrls } = running;
  const down = new AbortController();
  const stop = AbortSignal.any([running.stop, down.signal]);
  const view = new UpView(context, { home, specs, gatewayUrl });
  const controlSocket = join(running.socketFolder, 'control.sock');
  const up = { pid: process.pid, startToken: startTokenOf(process.pid) ?? '', startedAtUnixMs: context.nowUnixMs() };
  const saveState = (): void =>
    writeState(home, {
      version: 1,
      isDemo: true,
      up,
      controlSocket,
      urls: [gatewayUrl, ...coordinatorUrls],
      processes: cluster.rows(),
    });
  const cluster = new LocalCluster({
    specs,
    nodePath: process.execPath,
    nodeArgs: [...NODE_ARGS, ...programs.nodeArgs],
    env: childEnvironment(running.env),
    logsFolder: join(home, 'logs'),
    listener: {
      onReady: (row, tookMs) => view.ready(row, tookMs),
      onEnded: (row, exit, lines) => view.ended(row, exit, lines),
      onStopped: (row, isGraceful) => view.stoppedOne(row, isGraceful),
      onChange: () => {
        try {
          saveState();
        } catch {
          // A full disk: the file lags behind until it can be written again, which is no reason to end the cluster.
        }
      },
    },
  });
  inFolder(home, saveState);
  view.banner();
  const control = await serveControl(
    controlSocket,
    controlHandler(cluster, () => down.abort()),
  );
  const watching = watchCluster(
    coordinatorUrls,
    {
      onMessage: (message) => view.watchMessage(message),
      onConnected: () => view.watching(),
      onLost: (_url, why) => view.streamLost(why),
    },
    stop,
    running.secret,
  );
  const code = await startAndWait(cluster, view, stop);
  down.abort();
  view.stopping();
  await cluster.stop(context.stopAtOnce, (row, isGraceful) => view.stopped(row, isGraceful));
  await Promise.all([watching, control.close()]);
  if (context.stopAtOnce.aborted) return EXIT.interrupted;
  if (code === EXIT.ok) view.bye();
  return code;
}

/** Resolves when the cluster is to be stopped. */
async function startAndWait(cluster: LocalCluster, view: UpView, stop: AbortSignal): Promise<ExitCode> {
  const stopped = new Promise<'stop'>((resolve) => {
    if (stop.aborted) resolve('stop');
    stop.addEventListener('abort', () => resolve('stop'));
  });
  // Attach the handler now, so that a start that fails during shutdown is not an unhandled rejection.
  const started = cluster.start().then(
    () => null,
    (error: unknown) => error,
  );
  const failure = await Promise.race([started, stopped]);
  if (failure === 'stop') return EXIT.ok;
  if (failure !== null) {
    if (failure instanceof StartFailed) view.startFailed(failure);
    else view.failed(messageOf(failure));
    return EXIT.failed;
  }
  view.allStarted(cluster.rows());
  await stopped;
  return EXIT.ok;
}

async function refuseSecondCluster(context: CliContext, home: string): Promise<void> {
  const state = readState(home);
  if (state === null) return;
  if (isSameProcess(state.up)) throw new CliError(EXIT.alreadyRunning, alreadyRunning(state, context.terminal.command));
  const { terminal } = context;
  const count = leftovers(state).length;
  terminal.print(`  An earlier cluster here lost its \`muster up\` (pid ${state.up.pid}).`);
  if (count > 0) terminal.print(`  Waiting for its last ${count === 1 ? 'process' : `${count} processes`} to stop …`);
  const killedCount = await untilGone(state);
  if (killedCount > 0) terminal.print(`  ${killedCount} did not stop in time and were killed.`);
  removeSockets(state.controlSocket);
  removeState(home);
}

function alreadyRunning(state: ClusterState, command: string): string {
  return [
    `a cluster is already running here (pid ${state.up.pid}): ${state.urls[0] ?? ''}`,
    `  ${command} ps      shows its processes`,
    `  ${command} down    stops it`,
    'A second one needs its own ports and folder: npm start -- --port-offset 1000 --data .muster-2',
  ].join('\n');
}

/** Refuses to start fewer coordinators than the existing group has, since it might never reach a quorum. */
function refuseMinority(home: string, coordinators: number): void {
  const known = COORDINATOR_COUNTS.findLast((count) => existsSync(join(home, 'data', coordinatorName(count - 1)))) ?? 1;
  if (coordinators >= known) return;
  throw new CliError(
    EXIT.usage,
    `the cluster in ${home} has ${known} coordinators, and not all of them would be started.\nStart it with --coordinators ${known}, or start over with --fresh --coordinators ${coordinators}.`,
  );
}

async function refuseTakenPorts(specs: readonly ProcessSpec[], portOffset: number): Promise<void> {
  const clash = portClash(specs);
  if (clash !== null) throw new CliError(EXIT.usage, clash);
  const taken = await takenPorts(specs);
  if (taken.length === 0) return;
  const line = ({ port, wantedBy, heldByNodeId }: TakenPort): string =>
    `port ${port} (for ${wantedBy}) is taken by ${heldByNodeId === null ? 'another program' : `"${heldByNodeId}", a member of another Muster cluster`}.`;
  throw new CliError(
    EXIT.failed,
    [...taken.map(line), `Stop it, or move all ports: npm start -- --port-offset ${portOffset + 1000}`].join('\n'),
  );
}
