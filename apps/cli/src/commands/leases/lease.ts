/**
 * `muster lease`: runs a command while this process holds a lease. The process is not a member, so its crash does not
 * free the lease early.
 */
import { hostname } from 'node:os';
import { CoordinatorList, defaultNodeId } from '@muster/agent';
import { messageOf } from '@muster/base';
import { variableOf } from '@muster/config/values';
import {
  describeIssues,
  JOB_ERROR_LENGTH_MAX,
  LEASE_NAME_LENGTH_MAX,
  LEASE_TTL_MS_MAX,
  nodeIdSchema,
  serviceSchema,
} from '@muster/contracts';
import { FAILURE_THRESHOLD_DEFAULT, marginMsOf, quoted, TTL_MS_DEFAULT, TTL_MS_MIN } from '@muster/leases';
import { type Lease, type LeaseClient, leaseClientOverHttp, LeaseError } from '@muster/leasing';
import { ClientTls } from '@muster/net';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { type ConnectionFlags, coordinatorsOf, tlsOf, tokenOf } from '../../options/coordinator-connection.js';
import { leaveProcessOne } from '../../process-tree/process-one.js';
import { OTHER_SIGNALS, STOP_SIGNALS, type StopSignal } from '../../process-tree/signals.js';
import { type ProgramOptions, WrappedProgram } from '../../process-tree/wrapped-program.js';

export interface LeaseFlags extends ConnectionFlags {
  readonly service: string;
  readonly wait?: number | false;
  readonly ttl?: number;
  readonly keep?: number;
  readonly nodeId?: string;
  readonly stopTimeout?: number;
  readonly withDaemons?: boolean;
  readonly failureThreshold?: number;
}

interface Ended {
  readonly code: number;
  /** The program was stopped, so its exit code says nothing about the job. */
  readonly wasStopped: boolean;
}

type Say = (line: string) => void;

/** Node's timers cannot wait longer. */
const WAIT_MS_MAX = 24 * 86_400_000;
/** A wait that takes longer is announced. */
const QUIET_MS = 1000;

const usage = (message: string): CliError => new CliError(EXIT.usage, message);

/** Resolves with the exit code. */
export async function runLease(
  context: CliContext,
  flags: LeaseFlags,
  name: string,
  command: readonly string[],
): Promise<number> {
  if (command.length === 0) throw usage('name a program after --; `leases` lists who holds which lease');
  const { service, ttl = TTL_MS_DEFAULT, keep = 0, wait } = flags;
  const nodeId = flags.nodeId ?? variableOf(context.env, 'MUSTER_NODE_ID') ?? defaultNodeId(service, hostname());
  for (const [option, { error }] of [
    ['--service', serviceSchema.safeParse(service)],
    ['--node-id', nodeIdSchema.safeParse(nodeId)],
  ] as const)
    if (error !== undefined) throw usage(`${option} ${error.issues[0]?.message ?? describeIssues(error)}`);
  if (name === '' || name.length > LEASE_NAME_LENGTH_MAX)
    throw usage(`a lease needs a name of 1 to ${LEASE_NAME_LENGTH_MAX} characters`);
  if (ttl < TTL_MS_MIN || Math.max(ttl, keep) > LEASE_TTL_MS_MAX)
    throw usage('--ttl must be at least 1s; --ttl and --keep at most 366d');
  if (wait !== undefined && wait !== false && wait > WAIT_MS_MAX) throw usage('--wait must be at most 24d');
  leaveProcessOne();
  const say: Say = (line) => context.terminal.complain(`muster lease: ${line}`);
  const logger = {
    info: () => undefined,
    warn: (_: object, line: string) => say(line),
    error: (_: object, line: string) => say(line),
  };
  const source = coordinatorsOf(context, flags, say);
  const coordinators = new CoordinatorList({ source, isShort: () => false, onChange: () => undefined, logger });
  const token = tokenOf(context, flags);
  await coordinators.start();
  const client = leaseClientOverHttp({
    holder: () => ({ service, nodeId, environment: variableOf(context.env, 'MUSTER_ENVIRONMENT') ?? undefined }),
    coordinators: () => coordinators.urls,
    token: typeof token === 'function' ? token : () => token,
    tls: new ClientTls(tlsOf(context, flags)),
    logger,
  });
  const terms = { ttlMs: Math.round(ttl), keepMs: Math.round(keep), freeOnCrash: false };
  const lease = await take(client, name, { ...terms, wait }, say);
  const options = {
    command,
    cwd: context.cwd,
    env: { ...context.env, MUSTER_LEASE_TOKEN: String(lease.token) },
    stopTimeoutMs: flags.stopTimeout,
    withDaemons: flags.withDaemons ?? false,
    say,
  };
  return runAndRelease(client, lease, flags.failureThreshold, command, () =>
    runUnder(lease, marginMsOf(terms.ttlMs) / 2, options),
  );
}

/** Everybody may read the error of a problem, so it names the program without its arguments. */
async function runAndRelease(
  client: LeaseClient,
  lease: Lease,
  givenThreshold: number | undefined,
  [program]: readonly string[],
  run: () => Promise<Ended>,
): Promise<number> {
  const counting = {
    failureThreshold: givenThreshold ?? FAILURE_THRESHOLD_DEFAULT,
    reportsRareFailure: givenThreshold === undefined,
  };
  let error: string | null | undefined = `${program} could not be started`;
  try {
    const { code, wasStopped } = await run();
    if (wasStopped) error = undefined;
    else error = code === 0 ? null : `${program} ended with exit code ${code}`;
    return code;
  } finally {
    if (error === undefined || givenThreshold === 0) await lease.release();
    else await client.releaseAfter(lease, { error: error?.slice(-JOB_ERROR_LENGTH_MAX) ?? null, ...counting });
  }
}

async function take(
  client: LeaseClient,
  name: string,
  {
    wait,
    ...terms
  }: { readonly ttlMs: number; readonly keepMs: number; readonly wait: LeaseFlags['wait'] | undefined },
  say: Say,
): Promise<Lease> {
  const waits = wait !== false && wait !== 0;
  const signal = waits && wait !== undefined ? AbortSignal.timeout(Math.round(wait)) : undefined;
  const notice = waits ? setTimeout(() => say(`still asking for the lease ${quoted(name)}`), QUIET_MS) : undefined;
  try {
    const lease = await (waits ? client.lease(name, { ...terms, signal }) : client.tryLease(name, terms));
    if (lease === null) throw new CliError(EXIT.noLease, `the lease ${quoted(name)} is taken or kept: nothing was run`);
    return lease;
  } catch (error) {
    if (signal?.aborted === true)
      throw new CliError(EXIT.noLease, `the lease ${quoted(name)} was not granted in time: nothing was run`);
    if (!(error instanceof LeaseError)) throw error;
    throw new CliError(error.code === 'LEASE_UNAVAILABLE' ? EXIT.noCluster : EXIT.failed, messageOf(error));
  } finally {
    clearTimeout(notice);
  }
}

/** The lease is released after this, so it must not resolve while a process of the program runs. */
async function runUnder(
  { signal }: Lease,
  graceMs: number,
  options: Omit<ProgramOptions, 'reachesWorkers' | 'isGuarded'>,
): Promise<Ended> {
  const stopSignals = new Set<StopSignal>();
  // A signal that comes while the program starts is passed on once it runs.
  const whenStarted = (pass: (program: WrappedProgram) => Promise<void>): void =>
    void starting.then(pass, () => undefined);
  for (const name of STOP_SIGNALS)
    process.on(name, () => {
      stopSignals.add(name);
      whenStarted((started) => started.passStop(name));
    });
  for (const name of OTHER_SIGNALS) process.on(name, () => whenStarted((started) => started.pass(name)));
  const starting = WrappedProgram.start({ ...options, reachesWorkers: true, isGuarded: true });
  const program = await starting;
  if (signal.aborted) program.abort(graceMs);
  else signal.addEventListener('abort', () => program.abort(graceMs));
  const code = await program.firstEnded;
  const isStopRequested = (): boolean => stopSignals.size > 0 || signal.aborted;
  if (code !== 0 && !isStopRequested()) program.stop('SIGTERM');
  const notice = setTimeout(() => {
    if (!isStopRequested()) options.say(`${options.command[0]} has ended; the lease is held for ${program.names}`);
  }, QUIET_MS);
  await program.ended;
  clearTimeout(notice);
  return { code: signal.aborted ? EXIT.noLease : code, wasStopped: isStopRequested() };
}
