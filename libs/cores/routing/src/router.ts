/**
 * Chooses which member of one service gets the next request.
 *
 * Draws two members by weight and takes the one with less work per weight, which spreads load without herding. If their
 * latencies differ clearly, it takes the one likely to answer first. New members start with a small weight. Members in
 * the caller's zone come first while they have room. Under a brake, the caller's own request outcomes decide. Members
 * that fail, refuse or are slow in comparison to their peers get test requests only, and those that answer 429 more often get
 * fewer requests. Pure: time and randomness are parameters, and the caller reports each outcome.
 */
import { boundMember } from './affinity.js';
import { isSuccessStatus } from './answer-shares.js';
import { relieve } from './backlog.js';
import { type Candidate, type Tier, tierOf, TIERS, weightOf } from './candidate.js';
import { type Random, ROUTING_DEFAULTS, type RoutingConfig } from './config.js';
import { MemberRecord, type Outcome } from './member-record.js';
import { type Finding, MemberResults } from './member-results.js';
import { Outliers } from './outliers/outliers.js';
import type { Choice, ChooseRequest, RequestResult, RequestTo, RoutingState } from './router-types.js';
import { ServiceResults } from './service-results.js';
import { Shortlist } from './shortlist.js';
import { computeKeptShares } from './throttling.js';
import { drawFraction, drawTwo, type Weighted } from './two-choices.js';

/** From this many members on, the choice is made among a sample. */
const SHORTLIST_FROM = 32;
/** At most one in this many requests is a test request. */
const TEST_REQUEST_EVERY = 4;
/** How long it is remembered that requests make working members break off. Milliseconds. */
const BREAKING_REQUEST_MEMORY_MS = 30_000;
/** A member is shown as throttling while it keeps at most this share of its requests. */
const SHOWN_AS_THROTTLING_SHARE = 0.75;
const NOBODY: ReadonlySet<string> = new Set();

export class Router {
  private candidates: readonly Candidate[] = [];
  private routableCount = 0;
  private braked: ReadonlySet<string> = new Set();
  private readonly records = new Map<string, MemberRecord>();
  private readonly service = new ServiceResults();
  /** Members whose results give a reason for doubt. Usually none. */
  private readonly doubted = new Map<string, MemberRecord>();
  private byId = new Map<string, Candidate>();
  private choicesSinceTestRequest = 0;
  private shortlist: Shortlist | null = null;
  /** When any member last began a response. */
  private lastResponseMs = Number.NEGATIVE_INFINITY;
  /** Until this time, requests are known to exist on which a working member breaks off. */
  private requestsBreakUntilMs = Number.NEGATIVE_INFINITY;

  private readonly outliers: Outliers;

  constructor(private readonly config: RoutingConfig = ROUTING_DEFAULTS) {
    this.outliers = new Outliers(config);
  }

  /**
   * Takes a new view; `braked` are the members that a brake protects. Observations of a member are kept until it
   * restarts or goes. Slow start applies only to members that appear after the first view, and only if a time is given.
   */
  update(
    members: readonly Candidate[],
    braked: ReadonlySet<string> = new Set(),
    nowMs = Number.NEGATIVE_INFINITY,
  ): void {
    const sinceMs = this.candidates.length === 0 ? Number.NEGATIVE_INFINITY : nowMs;
    this.candidates = members;
    const routable = members.filter((member) => tierOf(member) === 'routable');
    this.routableCount = routable.length;
    this.shortlist = null;
    this.braked = braked;
    this.byId = new Map(members.map((member) => [member.nodeId, member]));
    for (const nodeId of this.records.keys()) if (!this.byId.has(nodeId)) this.records.delete(nodeId);
    for (const { nodeId, incarnation } of members)
      if (this.records.get(nodeId)?.incarnation !== incarnation)
        this.records.set(nodeId, this.newRecord(incarnation, sinceMs));
    for (const [nodeId, record] of this.doubted) if (this.records.get(nodeId) !== record) this.doubted.delete(nodeId);
    this.outliers.update(new Set(routable.map(({ nodeId }) => nodeId)), (nodeId) => this.byId.get(nodeId)?.incarnation);
  }

  choose(request: ChooseRequest, random: Random): Choice {
    const { route = '' } = request;
    return (
      (this.outliers.hasDoubts(route) ? this.chooseBesideOutliers(route, request, random) : null) ??
      this.chooseByTier(request, random)
    );
  }

  /** Null if no outlier is to be avoided. */
  private chooseBesideOutliers(route: string, request: ChooseRequest, random: Random): Choice | null {
    const { nowMs, tried } = request;
    const isBound = (request.affinity ?? null) !== null;
    const isUntried = (nodeId: string): boolean => !tried.has(nodeId) && this.isRoutable(nodeId);
    const tested = isBound || request.isRetry === true ? null : this.outliers.takeTestRequest(route, nowMs, isUntried);
    const candidate = tested === null ? undefined : this.byId.get(tested);
    if (candidate !== undefined) return routableChoice(candidate);
    const isThereRoom = (avoided: ReadonlySet<string>): boolean =>
      this.candidates.some(
        (other) => !avoided.has(other.nodeId) && isUntried(other.nodeId) && this.hasRoom(this.weigh(other, nowMs)),
      );
    const avoided = this.outliers.avoid({ route, nowMs, isBound, isThereRoom }, random);
    if (avoided.size === 0) return null;
    const choice = this.chooseByTier({ ...request, tried: new Set([...tried, ...avoided]) }, random);
    if (choice.kind === 'member' && choice.tier === 'routable') return choice;
    const lastResort = this.chooseByTier(request, random);
    return lastResort.kind === 'member' && lastResort.tier === 'routable'
      ? { ...lastResort, tier: 'ejected' }
      : lastResort;
  }

  private chooseByTier(request: ChooseRequest, random: Random): Choice {
    if (this.doubted.size > 0) this.expire(request.nowMs);
    const affinity = request.affinity ?? null;
    const listed = affinity === null ? (this.forTestRequest(request) ?? this.fromShortlist(request, random)) : null;
    if (listed !== null) return routableChoice(listed);
    const { tried } = request;
    const untried = tried.size === 0 ? this.candidates : this.candidates.filter(({ nodeId }) => !tried.has(nodeId));
    const tiers = this.byTier(untried, request.nowMs);
    for (const tier of TIERS) {
      if (tier === 'down' && !request.isViewStale) break;
      const inTier = tiers.get(tier) ?? [];
      // Spill to braked members, most of which may be healthy, rather than overload the routable ones.
      const isOverrun = tier === 'routable' && !inTier.some((one) => this.hasRoom(one));
      const chosen =
        affinity === null
          ? this.pick(
              isOverrun ? [...inTier, ...(tiers.get('braked') ?? [])] : inTier,
              this.routableCount,
              request,
              random,
            )
          : boundMember(
              inTier.map(({ candidate }) => candidate),
              affinity,
            );
      if (chosen !== null)
        return {
          kind: 'member',
          nodeId: chosen.nodeId,
          incarnation: chosen.incarnation,
          tier: isOverrun && chosen.status === 'SUSPECT' ? 'braked' : tier,
        };
    }
    return { kind: 'nobody', known: this.candidates.length, tried: this.candidates.length - untried.length };
  }

  /** A request is on its way to the member. */
  started(nodeId: string, nowMs = 0): void {
    this.records.get(nodeId)?.started(nowMs);
  }

  /** An answer begins, `latencyMs` after its request was sent. */
  responded(answer: RequestResult & { readonly latencyMs: number }): void {
    const { latencyMs, nowMs, status = 200 } = answer;
    this.lastResponseMs = nowMs;
    const record = this.recordOf(answer);
    if (record === null) return;
    const isSuccess = isSuccessStatus(status);
    record.responded(latencyMs, nowMs, this.config, !isSuccess);
    record.results.noteResponse(latencyMs, nowMs);
    // A bound caller may send slow requests only, such as long polls.
    if (isSuccess && answer.caller === undefined) record.results.slowness.note(latencyMs, nowMs);
  }

  /** Counts a long-lived connection as opened (1) or closed (-1). */
  lasting(to: Omit<RequestTo, 'nowMs'>, change: 1 | -1): void {
    const record = this.recordOf(to);
    if (record !== null) record.lasting = Math.max(0, record.lasting + change);
  }

  /** Members that accept requests but no longer answer. Their pending requests are better tried elsewhere. */
  stalled(nowMs: number): readonly string[] {
    const stalled: string[] = [];
    for (const [nodeId, record] of this.records) if (this.isStalled(record, nowMs)) stalled.push(nodeId);
    return stalled;
  }

  /** Records the outcome of a request. Ignored for an earlier incarnation. */
  finished(request: RequestResult & { readonly outcome: Outcome }): void {
    const { nodeId, outcome, nowMs, status = 200, caller = null } = request;
    const record = this.recordOf(request);
    if (record === null) return;
    const isResent = request.isResent === true;
    if (outcome === 'answered' && record.hasOnlyBrokenOff) this.noteBreakingRequest(nowMs);
    const isBreakExcused = outcome === 'broken' && (isResent || nowMs < this.requestsBreakUntilMs);
    record.finished(isBreakExcused ? 'abandoned' : outcome, nowMs, this.lastResponseMs, this.config);
    // Members are compared by first attempts alone. Retries are the requests that have failed elsewhere, so they would
    // make a healthy member look worse than its peers.
    if (!isResent && (outcome === 'answered' || outcome === 'broken'))
      record.results.note(outcome === 'broken' ? null : status, nowMs, caller);
    // A member that gives no answer has been asked too, so its peers' refusals are compared with it.
    if (!isResent && outcome !== 'abandoned')
      this.outliers.note(request.route ?? '', {
        nodeId,
        incarnation: record.incarnation,
        nowMs,
        status: outcome === 'answered' ? status : null,
        caller,
      });
    if (!record.results.isQuiet) this.doubted.set(nodeId, record);
  }

  /** Members that fail, refuse or are slow. If all fail, all are named, although none is taken out. */
  findings(nowMs: number): readonly Finding[] {
    const failing = this.findFailing(nowMs);
    const refusing = this.outliers.findings(nowMs);
    return [...failing, ...refusing.filter(({ nodeId }) => failing.every((other) => other.nodeId !== nodeId))];
  }

  private findFailing(nowMs: number): readonly Finding[] {
    this.expire(nowMs);
    if (this.doubted.size === 0) return [];
    const serving = new Set(this.candidates.filter((one) => tierOf(one) === 'routable').map(({ nodeId }) => nodeId));
    return [...this.doubted].flatMap(
      ([nodeId, { incarnation, results }]) =>
        results.finding(nodeId, incarnation, serving.size - (serving.has(nodeId) ? 1 : 0)) ?? [],
    );
  }

  /** Most recent requests fail, so another member will hardly do better. */
  get isFailing(): boolean {
    return this.service.recentShare >= 0.5;
  }

  /** Members that get no requests, or none of some route, while a routable one is left. */
  ejected(nowMs: number): ReadonlySet<string> {
    return new Set([...this.ejectedEverywhere(nowMs), ...this.outliers.ejected(nowMs)]);
  }

  /** Members that are ejected for their errors or their connections. */
  private ejectedEverywhere(nowMs: number): ReadonlySet<string> {
    let ejected = this.unconnectable(nowMs);
    for (const [nodeId, { results }] of this.doubted)
      if (results.errors.isPaused(nowMs) && this.isRoutable(nodeId)) ejected = new Set([...ejected, nodeId]);
    return ejected;
  }

  /**
   * Members ejected for failed connections: at most floor((N-1)/2) of N routable ones, so never one of two and never
   * the last. If more qualify, those whose ejection ends latest are chosen.
   */
  private unconnectable(nowMs: number): ReadonlySet<string> {
    // Fast path: this runs for every request, and usually no member is ejected.
    if (!this.candidates.some((candidate) => this.ejectionEndMs(candidate) > nowMs)) return NOBODY;
    const routable = this.candidates.filter((candidate) => tierOf(candidate) === 'routable');
    const deserving = routable
      .map((candidate) => ({ nodeId: candidate.nodeId, untilMs: this.ejectionEndMs(candidate) }))
      .filter(({ untilMs }) => untilMs > nowMs)
      .sort((one, other) => other.untilMs - one.untilMs || (one.nodeId < other.nodeId ? -1 : 1));
    return new Set(deserving.slice(0, Math.floor((routable.length - 1) / 2)).map(({ nodeId }) => nodeId));
  }

  /** For display only. */
  routingStates(nowMs: number): readonly RoutingState[] {
    const troubles = new Map(this.findings(nowMs).map(({ nodeId, why }) => [nodeId, why]));
    const ejected = this.ejected(nowMs);
    const throttling = this.findThrottling(nowMs);
    return this.candidates.map((candidate) => {
      const { record, weight } = this.weigh(candidate, nowMs);
      return {
        nodeId: candidate.nodeId,
        incarnation: candidate.incarnation,
        tier: ejected.has(candidate.nodeId) ? 'ejected' : this.effectiveTier(candidate, nowMs),
        weight,
        inflight: record.inflight,
        lasting: record.lasting,
        latencyMs: record.latencyMs(nowMs, this.config),
        isStalled: this.isStalled(record, nowMs),
        trouble: troubles.get(candidate.nodeId) ?? null,
        isHalfOpen: record.results.share(nowMs) === 0,
        isThrottling: throttling.has(candidate.nodeId),
      };
    });
  }

  /**
   * A member that broke off a request and answers the next one works, so some requests make working members break off.
   * For a while, a break then counts like an error status: only against a member that has more of them than its peers.
   */
  private noteBreakingRequest(nowMs: number): void {
    if (nowMs >= this.requestsBreakUntilMs)
      for (const record of this.records.values()) if (record.hasOnlyBrokenOff) record.forgetFailures();
    this.requestsBreakUntilMs = nowMs + BREAKING_REQUEST_MEMORY_MS;
  }

  private newRecord(incarnation: number, sinceMs?: number): MemberRecord {
    return new MemberRecord(incarnation, new MemberResults(this.service, this.config), sinceMs);
  }

  private expire(nowMs: number): void {
    for (const [nodeId, { results }] of this.doubted) {
      results.expire(nowMs);
      if (results.isQuiet) this.doubted.delete(nodeId);
    }
  }

  private isRoutable(nodeId: string): boolean {
    const candidate = this.byId.get(nodeId);
    return candidate !== undefined && tierOf(candidate) === 'routable';
  }

  /** Test requests do not depend on weight, which is small for a member that the cluster knows to be failing. */
  private forTestRequest({ nowMs, tried, isRetry }: ChooseRequest): Candidate | null {
    if (this.doubted.size === 0 || isRetry === true || ++this.choicesSinceTestRequest < TEST_REQUEST_EVERY) return null;
    for (const [nodeId, record] of this.doubted) {
      if (tried.has(nodeId) || !this.isRoutable(nodeId) || record.wantsEjectionUntilMs() > nowMs) continue;
      if (!record.results.takeTestRequest(nowMs)) continue;
      this.choicesSinceTestRequest = 0;
      return this.byId.get(nodeId) ?? null;
    }
    return null;
  }

  /** `consideredCount` is the number of routable members from which `all` were selected. */
  private pick(
    all: readonly Weighted[],
    consideredCount: number,
    request: ChooseRequest,
    random: Random,
  ): Candidate | null {
    const reachable = all.filter(({ record }) => !record.isBackingOff(request.nowMs, this.config));
    const usable = reachable.length > 0 ? reachable : all;
    const trusted = this.doubted.size === 0 ? usable : this.thinned(usable, request.nowMs, random);
    const willing = this.spareThrottling(trusted, request.nowMs, random);
    const occasion = { nowMs: request.nowMs, isLasting: request.isLasting === true, memberCount: consideredCount };
    const chosen = drawTwo(this.preferZone(willing, request.zone), occasion, random, this.config);
    return chosen === null ? null : relieve(chosen, willing, request.nowMs, random, this.config).candidate;
  }

  /** Leaves members that answer 429 more often than their peers out of some choices, while the peers have room. */
  private spareThrottling(all: readonly Weighted[], nowMs: number, random: Random): readonly Weighted[] {
    if (all.every(({ record }) => record.results.answers.throttledShare(nowMs) === 0)) return all;
    const keptShares = computeKeptShares(all.map(({ record }) => record.results.answers.refusals(nowMs)));
    const point = drawFraction(random);
    const kept = all.filter((_, index) => (keptShares[index] ?? 1) > point);
    return kept.some((member) => this.hasRoom(member)) ? kept : all;
  }

  private findThrottling(nowMs: number): ReadonlySet<string> {
    const routable = this.candidates.filter((candidate) => tierOf(candidate) === 'routable');
    const keptShares = computeKeptShares(
      routable.map((candidate) => this.weigh(candidate, nowMs).record.results.answers.refusals(nowMs)),
    );
    const spared = routable.filter((_, index) => (keptShares[index] ?? 1) <= SHOWN_AS_THROTTLING_SHARE);
    return new Set(spared.map(({ nodeId }) => nodeId));
  }

  /**
   * Leaves doubted members out of some choices. A lower weight would not do: a member that fails at once is always
   * idle, and so wins against a busy one. Slow members return when the others have no room.
   */
  private thinned(all: readonly Weighted[], nowMs: number, random: Random): readonly Weighted[] {
    const best = all.reduce((most, { record }) => Math.max(most, record.results.share(nowMs)), 0);
    if (best === 0) return all;
    const point = drawFraction(random) * best;
    const kept = all.filter(({ record }) => record.results.share(nowMs) > point);
    if (kept.some((one) => this.hasRoom(one))) return kept;
    return all.filter(({ record: { results } }) => results.errors.isQuiet || results.share(nowMs) > point);
  }

  /** Null if no member of the sample is usable and has room. All members are considered then. */
  private fromShortlist(request: ChooseRequest, random: Random): Candidate | null {
    if (this.candidates.length < SHORTLIST_FROM) return null;
    const { zone, tried, nowMs } = request;
    if (this.shortlist?.zone !== zone) this.shortlist = new Shortlist(this.candidates, zone);
    const sample = this.shortlist.draw(random);
    const usable = sample
      .filter((candidate) => !tried.has(candidate.nodeId) && this.ejectionEndMs(candidate) <= nowMs)
      .map((candidate) => this.weigh(candidate, nowMs))
      .filter(({ record }) => !record.results.errors.isPaused(nowMs));
    return usable.some((one) => this.hasRoom(one)) ? this.pick(usable, sample.length, request, random) : null;
  }

  private byTier(candidates: readonly Candidate[], nowMs: number): ReadonlyMap<Tier, readonly Weighted[]> {
    const ejected = this.ejectedEverywhere(nowMs);
    const tiers = new Map<Tier, Weighted[]>();
    for (const candidate of candidates) {
      const tier = ejected.has(candidate.nodeId) ? 'ejected' : this.effectiveTier(candidate, nowMs);
      if (tier === null) continue;
      const inTier = tiers.get(tier) ?? [];
      inTier.push(this.weigh(candidate, nowMs));
      tiers.set(tier, inTier);
    }
    return tiers;
  }

  /**
   * A braked member whose connections also fail is treated as suspect. Unlike ejection, this has no limit, because two
   * independent observers agree.
   */
  private effectiveTier(candidate: Candidate, nowMs: number): Tier | null {
    const tier = tierOf(candidate, this.braked.has(candidate.nodeId));
    return tier === 'braked' && this.ejectionEndMs(candidate) > nowMs ? 'suspect' : tier;
  }

  /** If other members also have requests waiting and none answers, the requests are slow: that is no stall. */
  private isStalled(record: MemberRecord, nowMs: number): boolean {
    if (!record.isStalled(nowMs, this.config)) return false;
    if (this.lastResponseMs >= (record.silentSinceMs ?? nowMs)) return true;
    return ![...this.records.values()].some((other) => other !== record && other.silentSinceMs !== null);
  }

  private ejectionEndMs({ nodeId }: Candidate): number {
    return this.records.get(nodeId)?.wantsEjectionUntilMs() ?? Number.NEGATIVE_INFINITY;
  }

  private hasRoom({ record, capacity }: Weighted): boolean {
    return record.inflight < Math.max(1, this.config.zoneInflightMax * capacity);
  }

  private preferZone(all: readonly Weighted[], zone: string | null): readonly Weighted[] {
    if (zone === null) return all;
    const near = all.filter((one) => one.candidate.zone === zone && this.hasRoom(one));
    // The zone is judged by its best member: those that just joined or do badly keep their small share within it.
    return bestWeight(near) >= this.config.zoneWeightShareMin * bestWeight(all) ? near : all;
  }

  private weigh(candidate: Candidate, nowMs: number): Weighted {
    const record = this.records.get(candidate.nodeId) ?? this.newRecord(candidate.incarnation);
    const capacity = weightOf(candidate) * record.trust();
    return { candidate, record, capacity, weight: capacity * record.ramp(nowMs, this.config) };
  }

  /** Null for an incarnation that is gone. */
  private recordOf({ nodeId, incarnation }: Omit<RequestTo, 'nowMs'>): MemberRecord | null {
    const record = this.records.get(nodeId);
    return record?.incarnation === incarnation ? record : null;
  }
}

const routableChoice = ({ nodeId, incarnation }: Candidate): Choice => ({
  kind: 'member',
  nodeId,
  incarnation,
  tier: 'routable',
});

const bestWeight = (weighted: readonly Weighted[]): number =>
  weighted.reduce((best, { weight }) => Math.max(best, weight), 0);
