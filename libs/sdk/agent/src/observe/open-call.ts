/** Describes the one flat record that is kept of a call under way. Nothing else is built for a call that goes well. */
import type { Failure, Running, Use } from '@muster/counting';
import type { Connection } from './sockets.js';
import type { Target } from './target.js';
import type { Work } from './work.js';

export interface CallRule {
  /**
   * Without a kind, the call expects a prompt answer. The other kinds are:
   * - `connect`: The call opens a connection, and is counted only if it fails.
   * - `checkout`: The call takes a connection from a pool that has a free one.
   * - `pool`: The call waits for a connection of an exhausted pool.
   * - `open-ended`: The call may wait for ever, as a stream does.
   * - `long-poll`: The call may wait for ever, and its caller may give up at any time without that being a failure.
   */
  readonly kind?: 'connect' | 'checkout' | 'pool' | 'open-ended' | 'long-poll';
  /** True for open-ended calls that are mostly no streams. The wait for such a call counts towards the work's duration. */
  readonly isAwaited?: boolean;
  /** If true, giving up on a late answer counts as a timeout, however short the caller's time limit was. */
  readonly hasShortLimits?: boolean;
  /** Classifies an error of the call. It returns undefined for an ordinary answer, such as a duplicate key. */
  readonly failureOf?: (error: unknown) => Failure | undefined;
  /** Returns another server that is to blame for this failure, and whose own calls already fail. */
  readonly culpritOf?: (failure: Failure, target: Target) => Target | undefined;
}

/** The record is also the call's entry among the running operations, whose `startedMs` leaves out stalls. */
export interface OpenCall extends Running {
  readonly target: Target;
  readonly rule: CallRule;
  readonly work: Work | undefined;
  /** Holds the sums of all calls that the work makes to this target. */
  readonly use: Use | undefined;
  /** The time at which the call began, on the clock that goes on during stalls. */
  readonly sinceMs: number;
  /** True if `name` is the name of an operation. */
  readonly isNamed: boolean;
  /** True if that operation writes to a database. */
  readonly isWrite: boolean;
  /** Only an HTTP call has a method. */
  readonly method: string | undefined;
  /** Only HTTP clients tell whether the call has a connection yet, and only `node:http` tells which connection. */
  readonly connection: Pick<Connection, 'step'> | 'awaited' | undefined;
  /** For how long the call has waited for a free socket before it began. */
  readonly queuedMs: number;
}

const CHANGING_METHODS: ReadonlySet<string> = new Set(['POST', 'PUT', 'PATCH', 'DELETE']);

export const hasChangingMethod = ({ method }: OpenCall): boolean =>
  method !== undefined && CHANGING_METHODS.has(method);

export const waitsAtProxy = ({ connection, target }: OpenCall): boolean =>
  connection === 'awaited' && target.proxy !== undefined;

/** Returns the operation or the HTTP method, or an empty text if the call has neither. */
export const operationOf = ({ isNamed, name, method }: OpenCall): string => (isNamed ? name : (method ?? ''));
