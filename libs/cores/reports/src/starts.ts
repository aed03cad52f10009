/** What the processes of one service run with and call, and which process each one is compared with. */
import type { Beat, CallReport, Environment, ExitReport } from '@muster/contracts';
import { type Address, addressIn, productOf } from './addresses.js';
import { RECOVERY_MS, ROLLOUT_GAP_MS, SINCE_START_MS, STARTED_MS, TESTED_MS } from './policy.js';
import { isOtherRelease, workloadOf } from './releases.js';

/** One process. */
export interface Start {
  readonly nodeId: string;
  readonly version: string | undefined;
  readonly tags: Beat['tags'];
  readonly startedMs: number;
  lastSeenMs: number;
  /** `crashed`: it has ended before its first heartbeat. */
  role: 'server' | 'worker' | 'crashed';
  environment: Environment | undefined;
  /** Undefined while it is not known what it calls. */
  calls: readonly CallReport[] | undefined;
  /** The target of the call on which it has crashed. */
  crashedOn: string | undefined;
}

export interface Change {
  readonly before: Readonly<Start>;
  readonly now: Readonly<Start>;
}

/** An address that the service has called only since the start of `now`. */
export interface NewAddress extends Change {
  readonly address: Address;
  /** When it first answered. */
  answeredMs?: number;
}

export type StartsView = Pick<Starts, 'before' | 'newAddresses'>;

const ENDED_MAX = 32;
const PLACES_MAX = 256;

/** The age of the process, derived from its heartbeat count so that no two clocks are compared. */
export const ageMsOf = ({ seq, intervalMs }: Beat): number => (seq - 1) * intervalMs;

export const tagsOfExit = ({ tags, version }: ExitReport): Beat['tags'] => ({
  ...tags,
  ...(version !== undefined && { version }),
});

const addressesOf = ({ calls = [], crashedOn = '' }: Start): Address[] =>
  [...calls.map(({ to }) => to), crashedOn].flatMap((url) => addressIn(url) ?? []);

/** The addresses that only the first has called. */
export function onlyIn(one: Start, other: Start): Address[] {
  const byPlace = new Map(addressesOf(one).map((address) => [address.place, address]));
  for (const { place } of addressesOf(other)) byPlace.delete(place);
  return [...byPlace.values()];
}

/** The servers of the same kind that are no longer called. */
export const replacedBy = (address: Address, { before, now }: Change): Address[] =>
  onlyIn(before, now).filter((one) => productOf(one) === productOf(address) || one.scheme === address.scheme);

export class Starts {
  private readonly listed = new Set<Start>();
  private ended: Start[] = [];
  /** All that the service has called, the oldest first. */
  private readonly places = new Set<string>();
  private readonly added = new Map<string, NewAddress>();
  /** The latest one. Processes that have the same share it. */
  private environment: Environment | undefined;

  /** For the first heartbeat of a process. */
  begin(beat: Beat, nowMs: number): Start {
    const start = startOf(beat.nodeId, beat.tags, nowMs - ageMsOf(beat));
    this.listed.add(start);
    return start;
  }

  takeBeat(start: Start, { environment, results, httpUrl }: Beat, nowMs: number): void {
    start.lastSeenMs = nowMs;
    if (start.role !== 'server') start.role = httpUrl === null ? 'worker' : 'server';
    if (environment !== undefined) start.environment = this.shared(environment);
    // An agent that sends its environment also reports calls, so this process works without any.
    if (start.environment !== undefined && results?.count) start.calls ??= [];
    if (results?.calls === undefined) return;
    for (const { to, n, failures } of results.calls)
      if (this.added.size > 0 || !start.calls?.some((one) => one.to === to))
        this.noteCall(start, to, n > (failures?.failed ?? 0), nowMs);
    start.calls = results.calls;
  }

  /** `known` is undefined for a process that has sent no heartbeat. */
  takeExit(known: Start | undefined, report: ExitReport, nowMs: number): Start {
    const { nodeId, environment, via } = report;
    const start = known ?? startOf(nodeId, tagsOfExit(report), nowMs);
    if (environment !== undefined) start.environment = this.shared(environment);
    start.crashedOn = via;
    if (via) this.noteCall(start, via, false, nowMs);
    return start;
  }

  /** At the limit the one with the shortest life goes, so that a crash loop does not displace what ran before it. */
  retire(start: Start): void {
    this.listed.delete(start);
    this.ended = [...this.ended.filter(({ lastSeenMs }) => start.lastSeenMs - lastSeenMs < TESTED_MS), start]
      .sort((a, b) => b.lastSeenMs - b.startedMs - (a.lastSeenMs - a.startedMs))
      .slice(0, ENDED_MAX);
  }

  /** The oldest of the processes that ran last before `atMs`. Younger ones may be of the same rollout. */
  before({ nodeId, role, tags }: Start, atMs: number): Start | undefined {
    const earlier = [...this.listed, ...this.ended].filter(
      (one) => atMs - one.startedMs >= STARTED_MS && (role === 'crashed' || one.role === role),
    );
    const lastMs = earlier.reduce((most, { lastSeenMs }) => Math.max(most, lastSeenMs), -Infinity);
    const workload = workloadOf(tags);
    const rankOf = (one: Start): number =>
      4 * Number(one.nodeId === nodeId) + 2 * Number(workloadOf(one.tags) === workload) + Number(one.role === 'server');
    // After two rollouts in quick succession, it is the later release that was replaced.
    const [replaced] = earlier
      .filter((one) => isOtherRelease(one.tags, tags))
      .sort((a, b) => b.lastSeenMs - a.lastSeenMs);
    return earlier
      .filter((one) => !replaced || !isOtherRelease(one.tags, tags) || !isOtherRelease(one.tags, replaced.tags))
      .filter(({ lastSeenMs }) => Math.min(atMs, lastMs) - lastSeenMs < ROLLOUT_GAP_MS)
      .sort((a, b) => rankOf(b) - rankOf(a) || a.startedMs - b.startedMs)[0];
  }

  /** By place: those that have never answered, or only just now. */
  get newAddresses(): ReadonlyMap<string, Readonly<NewAddress>> {
    return this.added;
  }

  private noteCall(start: Start, url: string, isAnswered: boolean, nowMs: number): void {
    const address = addressIn(url);
    if (address === null) return;
    const { place } = address;
    const added = this.added.get(place);
    if (added !== undefined) {
      if (isAnswered) added.answeredMs ??= nowMs;
      const isOfOlder = added.now.startedMs - start.startedMs > SINCE_START_MS || start === added.before;
      if (isOfOlder || nowMs - (added.answeredMs ?? nowMs) > RECOVERY_MS) this.added.delete(place);
    }
    if (this.places.has(place)) return;
    const [oldest = ''] = this.places.add(place);
    if (this.places.size > PLACES_MAX) for (const all of [this.places, this.added]) all.delete(oldest);
    if (isAnswered || nowMs - start.startedMs > SINCE_START_MS) return;
    const before = this.before(start, start.startedMs);
    if (before?.calls !== undefined && addressesOf(before).every((one) => one.place !== place))
      this.added.set(place, { address, before, now: start });
  }

  private shared(environment: Environment): Environment | undefined {
    if (JSON.stringify(environment) !== JSON.stringify(this.environment)) this.environment = environment;
    return this.environment;
  }
}

const startOf = (nodeId: string, tags: Beat['tags'], startedMs: number): Start => ({
  nodeId,
  version: tags['version'],
  tags,
  startedMs,
  lastSeenMs: startedMs,
  role: 'crashed',
  environment: undefined,
  calls: undefined,
  crashedOn: undefined,
});
