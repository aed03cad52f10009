/**
 * This file remembers what each process of one service runs with, and which addresses the process calls. When a new
 * process fails, rules compare the new process with an earlier process to find out what has changed.
 */
import type * as Contracts from '@muster/contracts';
import type { Beat, CallReport, Environment, ExitReport } from '@muster/contracts';
import { type Address, addressIn, findProductName } from '../targets/addresses.js';
import { ACCEPTED_AFTER_MS, RECOVERY_MS, SINCE_START_MS, STARTED_MS } from '../policy/index.js';
import { identifyWorkload, isOtherRelease } from './releases.js';

/** A start describes one process: when it began, what it ran with, and what it called. */
export interface Start {
  readonly nodeId: string;
  readonly version: string | undefined;
  readonly tags: Beat['tags'];
  readonly startedMs: number;
  lastSeenMs: number;
  /**
   * A server has an HTTP address, and a worker has none. The role `crashed` means that no heartbeat
   * came before the end.
   */
  role: 'server' | 'worker' | 'crashed';
  environment: Environment | undefined;
  /** The calls are undefined while it is unknown what the process calls, and empty if the process calls nothing. */
  calls: readonly CallReport[] | undefined;
  /** Calls to these URLs have succeeded in the first minutes of the process. */
  readonly answeredUrls: string[];
  /** If a failed call has crashed the process, this is the URL of that call. */
  crashedOn: string | undefined;
}

/** A change pairs a process (`now`) with the earlier process that it is compared with (`before`). */
export interface Change {
  readonly before: Readonly<Start>;
  readonly now: Readonly<Start>;
}

/** Describes an address that the service had never called before the process `now` started. */
export interface NewAddress extends Change {
  readonly address: Address;
  /** This is the time at which a call to the address first succeeded. */
  answeredMs?: number;
}

export type StartsView = Pick<Starts, 'findEarlierStart' | 'newAddresses'>;

const ENDED_MAX = 32;
const PLACES_MAX = 256;
const CALL_TARGETS_MAX: typeof Contracts.CALL_TARGETS_MAX = 32;

/**
 * Computes the age of a process from its number of heartbeats, so that the clocks of two machines are never compared.
 */
export const computeAgeMs = ({ seq, intervalMs }: Beat): number => (seq - 1) * intervalMs;

export const readExitTags = ({ tags, version }: ExitReport): Beat['tags'] => ({
  ...tags,
  ...(version !== undefined && { version }),
});

const listAddresses = ({ calls = [], crashedOn = '' }: Start): Address[] =>
  [...calls.map(({ to }) => to), crashedOn].flatMap((url) => addressIn(url) ?? []);

const measureLifeMs = ({ startedMs, lastSeenMs }: Start): number => lastSeenMs - startedMs;

/** A process whose table of targets was full may have called any other address too. */
export const areAllCallsKnown = ({ calls }: Start): boolean => calls !== undefined && calls.length < CALL_TARGETS_MAX;

/** Lists the addresses that the process `start` has called and the process `other` has not. */
export function listAddressesOnlyIn(start: Start, other: Start): Address[] {
  const addressByPlace = new Map(listAddresses(start).map((address) => [address.place, address]));
  for (const { place } of listAddresses(other)) addressByPlace.delete(place);
  return [...addressByPlace.values()];
}

/**
 * Lists the servers that a new address may have replaced: servers of the same kind that only
 * the earlier process called.
 */
export const listReplacedAddresses = (address: Address, { before, now }: Change): Address[] =>
  listAddressesOnlyIn(before, now).filter(
    (former) => findProductName(former) === findProductName(address) || former.scheme === address.scheme,
  );

export class Starts {
  private readonly current = new Set<Start>();
  private ended: Start[] = [];
  /** This set holds each `HOST:PORT` that the service has called, in the order of the first call. */
  private readonly calledPlaces = new Set<string>();
  private readonly newAddressByPlace = new Map<string, NewAddress>();
  /** Processes that report an environment equal to the latest environment share this one object. */
  private latestEnvironment: Environment | undefined;

  /** Holds each newly called address that has never answered, or has only just begun to. The key is `HOST:PORT`. */
  get newAddresses(): ReadonlyMap<string, Readonly<NewAddress>> {
    return this.newAddressByPlace;
  }

  /** Registers a process when its first heartbeat arrives. */
  begin(beat: Beat, nowMs: number): Start {
    const start = createStart(beat.nodeId, beat.tags, nowMs - computeAgeMs(beat));
    this.current.add(start);
    return start;
  }

  takeBeat(start: Start, { environment, results, httpUrl }: Beat, nowMs: number): void {
    start.lastSeenMs = nowMs;
    if (start.role !== 'server') start.role = httpUrl === null ? 'worker' : 'server';
    if (environment !== undefined) start.environment = this.shareEnvironment(environment);
    // Every agent that sends an environment also reports calls. So if such an agent reports requests but no calls, the
    // process is known to make no calls.
    if (start.environment !== undefined && results?.count) start.calls ??= [];
    if (results?.calls !== undefined) this.takeCalls(start, results.calls, nowMs);
  }

  /**
   * Records the exit of a process, and returns its start. `known` is undefined if the process has sent no heartbeat.
   */
  takeExit(known: Start | undefined, report: ExitReport, nowMs: number): Start {
    const { nodeId, environment, via } = report;
    const start = known ?? createStart(nodeId, readExitTags(report), nowMs);
    if (environment !== undefined) start.environment = this.shareEnvironment(environment);
    start.crashedOn = via;
    if (via) this.noteCall(start, via, false, nowMs);
    return start;
  }

  /**
   * Moves a process to the list of ended processes. When that list is full, the process with the shortest life is
   * dropped, so that a crash loop does not push out the processes that ran before the loop.
   */
  retire(start: Start): void {
    this.current.delete(start);
    const recent = this.ended.filter(({ lastSeenMs }) => start.lastSeenMs - lastSeenMs < ACCEPTED_AFTER_MS);
    this.ended = [...recent, start].sort((a, b) => measureLifeMs(b) - measureLifeMs(a)).slice(0, ENDED_MAX);
  }

  /**
   * Finds the process to compare `start` with, among the processes that ran last before `atMs`. Of equally similar
   * processes the oldest is chosen, because younger processes may belong to the same rollout as `start`.
   */
  findEarlierStart(start: Start, atMs: number): Start | undefined {
    const hasComparableRole = ({ role }: Start): boolean => start.role === 'crashed' || role === start.role;
    const earlier = [...this.current, ...this.ended].filter(
      (candidate) => atMs - candidate.startedMs >= STARTED_MS && hasComparableRole(candidate),
    );
    const lastMs = earlier.reduce((latestMs, { lastSeenMs }) => Math.max(latestMs, lastSeenMs), -Infinity);
    const rateSimilarity = createSimilarityRating(start);
    const [mostSimilar] = omitOlderReleases(earlier, start.tags)
      .filter(({ lastSeenMs }) => Math.min(atMs, lastMs) - lastSeenMs < SINCE_START_MS)
      .sort((a, b) => rateSimilarity(b) - rateSimilarity(a) || a.startedMs - b.startedMs);
    return mostSimilar;
  }

  private takeCalls(start: Start, calls: readonly CallReport[], nowMs: number): void {
    const isYoung = nowMs - start.startedMs <= SINCE_START_MS;
    for (const { to, n, failures } of calls) {
      const mayChangeNewAddresses = this.newAddressByPlace.size > 0 || !start.calls?.some((call) => call.to === to);
      const isAnswered = n > (failures?.failed ?? 0);
      const isFirstAnswer = isYoung && isAnswered && !start.answeredUrls.includes(to);
      if (isFirstAnswer && start.answeredUrls.length < PLACES_MAX) start.answeredUrls.push(to);
      if (mayChangeNewAddresses) this.noteCall(start, to, isAnswered, nowMs);
    }
    start.calls = calls;
  }

  private noteCall(start: Start, url: string, isAnswered: boolean, nowMs: number): void {
    const address = addressIn(url);
    if (address === null) return;
    const { place } = address;
    this.reviewNewAddress(place, start, isAnswered, nowMs);
    if (this.calledPlaces.has(place)) return;
    this.rememberPlace(place);
    if (isAnswered || nowMs - start.startedMs > SINCE_START_MS) return;
    const before = this.findEarlierStart(start, start.startedMs);
    if (before === undefined || !areAllCallsKnown(before)) return;
    const wasCalledBefore = listAddresses(before).some((earlier) => earlier.place === place);
    if (!wasCalledBefore) this.newAddressByPlace.set(place, { address, before, now: start });
  }

  /**
   * Stops treating an address as new once an older process calls the address too, or the address has
   * answered for a while.
   */
  private reviewNewAddress(place: string, caller: Start, isAnswered: boolean, nowMs: number): void {
    const newAddress = this.newAddressByPlace.get(place);
    if (newAddress === undefined) return;
    if (isAnswered) newAddress.answeredMs ??= nowMs;
    const isOlderCaller = newAddress.now.startedMs - caller.startedMs > SINCE_START_MS || caller === newAddress.before;
    const hasRecovered = nowMs - (newAddress.answeredMs ?? nowMs) > RECOVERY_MS;
    if (isOlderCaller || hasRecovered) this.newAddressByPlace.delete(place);
  }

  private rememberPlace(place: string): void {
    this.calledPlaces.add(place);
    if (this.calledPlaces.size <= PLACES_MAX) return;
    const [oldest = ''] = this.calledPlaces;
    this.calledPlaces.delete(oldest);
    this.newAddressByPlace.delete(oldest);
  }

  private shareEnvironment(environment: Environment): Environment | undefined {
    if (JSON.stringify(environment) !== JSON.stringify(this.latestEnvironment)) this.latestEnvironment = environment;
    return this.latestEnvironment;
  }
}

/**
 * Returns a function that rates other processes: the same node id counts most, then the same workload,
 * then being a server.
 */
function createSimilarityRating({ nodeId, tags }: Start): (candidate: Start) => number {
  const workload = identifyWorkload(tags);
  return (candidate) => {
    const nodePoints = candidate.nodeId === nodeId ? 4 : 0;
    const workloadPoints = identifyWorkload(candidate.tags) === workload ? 2 : 0;
    const serverPoints = candidate.role === 'server' ? 1 : 0;
    return nodePoints + workloadPoints + serverPoints;
  };
}

/**
 * If the candidates ran several releases other than the release in `tags`, keeps only the release that was seen last.
 * After two rollouts in quick succession, that is the release that was actually replaced.
 */
function omitOlderReleases(candidates: readonly Start[], tags: Beat['tags']): readonly Start[] {
  const [replaced] = candidates
    .filter((candidate) => isOtherRelease(candidate.tags, tags))
    .sort((a, b) => b.lastSeenMs - a.lastSeenMs);
  if (replaced === undefined) return candidates;
  const isOlderRelease = (candidate: Start): boolean =>
    isOtherRelease(candidate.tags, tags) && isOtherRelease(candidate.tags, replaced.tags);
  return candidates.filter((candidate) => !isOlderRelease(candidate));
}

const createStart = (nodeId: string, tags: Beat['tags'], startedMs: number): Start => ({
  nodeId,
  version: tags['version'],
  tags,
  startedMs,
  lastSeenMs: startedMs,
  role: 'crashed',
  environment: undefined,
  calls: undefined,
  answeredUrls: [],
  crashedOn: undefined,
});
