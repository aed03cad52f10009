/** Declares the messages between the main thread and the engine. They are plain data, because they cross threads. */
import type { Beat, OutlierMessage, ThreadPool, Vitals } from '@muster/contracts';
import type { ClientTlsOptions } from '@muster/net';
import { VIA_TAG } from '../lane/relay-address.js';
import type { Frame } from '../runtime/frames.js';
import type { PoolFacts } from '../strain/pool-watch.js';

/** Holds the parts of a heartbeat that only the main thread knows. */
export interface MainFacts {
  readonly httpUrl: string | null;
  /** A preloaded process reports its RPC address here, because it may start to listen only after it has joined. */
  readonly rpcUrl?: string | undefined;
  /** The token is shown to coordinators that require one. It is never part of a heartbeat. */
  readonly token?: string | undefined;
  readonly vitals: Pick<Vitals, 'eventLoopDelayMs' | 'errorRate' | 'checks'>;
  readonly unreached?: Beat['unreached'];
  readonly faulted?: Beat['faulted'];
  readonly shed?: Beat['shed'];
  readonly results?: Beat['results'];
  readonly environment?: Beat['environment'];
  readonly turnedAway?: Beat['turnedAway'];
  readonly declaration?: Pick<Beat, 'runtime' | 'observes' | 'uncounted'> | undefined;
  /** A program that is observed by its spans reports its version here, because it joins before its first span. */
  readonly release?: string | undefined;
  readonly nearLimits?: Beat['nearLimits'];
  readonly hasIgnoredStop?: boolean | undefined;
  /** `strain` is undefined until the process has had some work. */
  readonly strain?: { readonly isSuffering: boolean; readonly pool: PoolFacts | undefined } | undefined;
}

/** Holds the main thread's stack at the moment when the engine interrupted it. */
export interface MainStack {
  readonly kind: 'stack';
  readonly frames: readonly Frame[];
}

export type BeatIdentity = Pick<Beat, 'v' | 'nodeId' | 'intervalMs' | 'service' | 'zone' | 'tags' | 'resources'>;

/** Holds everything that an engine needs to start, or to take over after another engine has died. */
export interface EngineSetup {
  readonly identity: BeatIdentity;
  readonly incarnation: number;
  /** If this is true, the incarnation has already sent heartbeats, so the engine does not wait for a welcome. */
  readonly isResumed: boolean;
  readonly state: Beat['state'];
  readonly facts: MainFacts;
  /** These are the coordinators' base URLs, each ending with a slash. The message `coordinators` replaces them. */
  readonly coordinators: readonly string[];
  /** This is the prefix of `heartbeat.kafka`, if there are coordinators that must confirm it. */
  readonly kafkaPrefix?: string | undefined;
  /** These constants are passed in, because importing them from the contracts would double the worker's memory. */
  readonly wire: { readonly path: string; readonly protocol: string; readonly lineBytesMax: number };
  readonly probe: { readonly host: string; readonly advertiseHost: string; readonly port?: number | undefined } | null;
  /** These options hold only file names, because the engine checks the files anew for each connection. */
  readonly tls?: ClientTlsOptions | undefined;
  /** This is the agent's option `vitalsOf`. */
  readonly vitalsOf?: number | false | undefined;
  /** This is the heap limit of the main thread, and not of the worker. */
  readonly heapLimitBytes?: number;
  /** If this is true, heartbeats shift to the same moments as the heartbeats of the other members on this machine. */
  readonly beatsTogether?: boolean;
  /** This is true if the engine runs in a worker, so that it can watch the main loop stall. */
  readonly watchesMain: boolean;
  readonly shared: SharedArrayBuffer;
  /** This is the shared memory of a `SessionGate`. Without it, no stack is sampled. */
  readonly sessionGate?: SharedArrayBuffer;
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type FromEngine =
  /** The main thread completes a `draft` with its facts, publishes it, and answers with `confirmed`. */
  | { readonly kind: 'draft'; readonly beat: Beat; readonly dueMonoMs: number }
  /** `incarnation` is sent before the first heartbeat, and whenever the incarnation is raised. */
  | { readonly kind: 'incarnation'; readonly incarnation: number }
  | { readonly kind: 'drain'; readonly isDraining: boolean; readonly reason: string }
  | OutlierMessage
  | { readonly kind: 'pool-probed'; readonly probeId: number; readonly waitMs: number }
  /** `said` gives the result of a `say`. If that was the final heartbeat, the lanes are closed by now. */
  | { readonly kind: 'said'; readonly seq: number; readonly wasAccepted: boolean }
  | { readonly kind: 'log'; readonly level: LogLevel; readonly facts: object; readonly message: string };

export type ToEngine =
  | { readonly kind: 'confirmed'; readonly seq: number; readonly reason: string | null; readonly facts: MainFacts }
  /** `urgent` asks for an extra heartbeat at once, for example because a critical check has changed its result. */
  | { readonly kind: 'urgent'; readonly facts: MainFacts }
  | MainStack
  | { readonly kind: 'coordinators'; readonly urls: readonly string[] }
  /**
   * `say` sends a `leaving` or `left` heartbeat of the main thread, and wakes `done`. After `left` no heartbeat
   * follows.
   */
  | { readonly kind: 'say'; readonly beat: Beat; readonly done?: Int32Array };

/** Ends the wait of a main thread that blocks on `done`. */
export function wake(done: Int32Array): void {
  Atomics.store(done, 0, 1);
  Atomics.notify(done, 0);
}

export const TAGS_MAX = 32;
const TAG_LENGTH_MAX = 256;

export function tagsWith(tags: Beat['tags'], { rpcUrl, release }: MainFacts): Beat['tags'] {
  const versioned = release !== undefined && hasRoom(tags) ? { version: release, ...tags } : tags;
  return rpcUrl !== undefined && hasRoom(versioned) ? { ...versioned, 'rpc-url': rpcUrl } : versioned;
}

const hasRoom = (tags: Beat['tags']): boolean => Object.keys(tags).length < TAGS_MAX;

/** Adds the gateway that relays a member's reports. */
export const withVia = (tags: Beat['tags'], via: string | undefined): Beat['tags'] =>
  via !== undefined && via.length <= TAG_LENGTH_MAX && hasRoom(tags) ? { ...tags, [VIA_TAG]: via } : tags;

const withHolders = ({ size, waitMs }: ThreadPool, { strain }: MainFacts): ThreadPool => ({
  size,
  waitMs,
  ...strain?.pool?.holders,
});

/** An agent that stands outside of its program measures the share of errors once it observes the program's work. */
function findUnmeasured({ unmeasured }: Vitals, { declaration }: MainFacts): Pick<Vitals, 'unmeasured'> {
  if (unmeasured === undefined || declaration?.observes?.includes('work') !== true) return {};
  const { errors: _, ...others } = unmeasured;
  return { unmeasured: others };
}

export const completed = (beat: Beat, facts: MainFacts): Beat => ({
  ...beat,
  tags: tagsWith(beat.tags, facts),
  httpUrl: facts.httpUrl,
  vitals: {
    ...beat.vitals,
    ...facts.vitals,
    ...findUnmeasured(beat.vitals, facts),
    ...(beat.vitals.unmeasured?.eventLoop === true && { eventLoopDelayMs: 0 }),
  },
  // The pool's holders are replaced with the current facts, because the draft's holders are one heartbeat old.
  ...(beat.threadPool && { threadPool: withHolders(beat.threadPool, facts) }),
  ...(facts.results === undefined ? {} : { results: facts.results }),
  ...(facts.environment === undefined ? {} : { environment: facts.environment }),
  ...facts.declaration,
  ...(facts.turnedAway === undefined ? {} : { turnedAway: facts.turnedAway }),
  ...(facts.nearLimits === undefined ? {} : { nearLimits: facts.nearLimits }),
  ...(facts.hasIgnoredStop === true && { hasIgnoredStop: true }),
  ...(facts.unreached === undefined ? {} : { unreached: facts.unreached }),
  ...(facts.faulted === undefined ? {} : { faulted: facts.faulted }),
  ...(facts.shed === undefined ? {} : { shed: facts.shed }),
});

/** Returns the facts that an urgent heartbeat may repeat. Hurt clients are left out, because their work would count twice. */
export function keepRepeatable(facts: MainFacts): MainFacts {
  if (facts.results?.hurt === undefined) return facts;
  const { hurt: _, ...results } = facts.results;
  return { ...facts, results };
}

/** The main thread confirms a heartbeat with this reason if it has dropped the draft without taking new facts. */
export const TOO_LATE = 'the main loop came too late';
