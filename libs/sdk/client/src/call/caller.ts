/**
 * Tries instances until one answers, as far as retries are safe. `@muster/routing` picks instances and decides on
 * retries; this file adds connections, time limits and the view.
 */
import { publishedCall, type ServiceCall } from '@muster/net';
import {
  type AgedMoment,
  type Chosen,
  type Doubt,
  formatRule,
  type Outcome,
  type Random,
  type Tier,
  TIERS,
  Tries,
  PendingAttempts,
  TRANSFER_CHECK_MS,
  Transfers,
} from '@muster/routing';
import type { Settings } from '../options.js';
import type { Changes } from '../view/changes.js';
import type { ClusterView } from '../view/cluster-view.js';
import type { Instance } from '../view/instance.js';
import { selectionOf, type ServiceRoute, Services } from '../view/services.js';
import type { Callee } from './callee.js';
import type { AttemptResult, Carrier, Failure, Running } from './carrier.js';
import { GrpcCalls } from './grpc-calls.js';
import { type CallOptions, Limits } from './limits.js';
import { noMember, unanswered } from './refusals.js';

export interface Answered<T> {
  readonly answer: T;
  readonly instance: Instance;
}

/** A view older than this may list instances as DOWN that have come back. Milliseconds. */
const VIEW_STALE_MS = 30_000;
/** Time between checks for stalled instances while requests are pending. Milliseconds. */
const POLL_MS = 100;
/** A longer gap between checks means that our own loop was busy, and responses may be unread. Milliseconds. */
const LATE_MS = 200;
/** How long stall detection pauses after such a gap, and how long an unhealthy instance is waited for. Milliseconds. */
const DOUBT_MS = 1000;

const random: Random = { nextInt: (bound) => Math.floor(Math.random() * bound) };

export interface CallerOptions {
  readonly settings: Settings;
  readonly view: () => ClusterView;
  readonly changes: Changes;
  /** Why the view gets no updates. */
  readonly fault: () => string;
}

export class Caller {
  private readonly services = new Services();
  /** gRPC has routers of its own, because an instance's two ports may fail apart. */
  private readonly grpcServices = new Services();
  private readonly waiting = new PendingAttempts();
  private readonly transfers = new Transfers();
  private strandedTimer: NodeJS.Timeout | undefined;
  private lookout: NodeJS.Timeout | null = null;
  private polledMs = 0;
  private doubtsItselfUntilMs = 0;
  /** For each callee without an instance: until when calls wait for one. */
  private readonly awaitedUntilMs = new Map<Callee, number>();

  constructor(private readonly options: CallerOptions) {}

  update(view: ClusterView): void {
    this.services.update(view);
    this.grpcServices.update(view);
    for (const callee of this.awaitedUntilMs.keys())
      if (this.usable(callee).length > 0) this.awaitedUntilMs.delete(callee);
    if (!this.waiting.isEmpty) this.waiting.update([...view.members.values()], view.braked);
    this.transfers.update(view.members.values());
    this.watchStranded();
  }

  /** The timer runs only while an instance that is DOWN has transfers. */
  private watchStranded(): void {
    if (this.strandedTimer !== undefined || !this.transfers.hasStranded) return;
    this.strandedTimer = setTimeout(() => {
      this.strandedTimer = undefined;
      this.transfers.check();
      this.watchStranded();
    }, TRANSFER_CHECK_MS).unref();
  }

  private moment(): AgedMoment {
    const nowMs = performance.now();
    const viewAgeMs = this.options.view().ageMs(nowMs);
    return { nowMs, viewAgeMs, isViewStale: viewAgeMs > VIEW_STALE_MS };
  }

  async pick(callee: Callee): Promise<Instance> {
    const { settings, view } = this.options;
    const route = this.services.of(callee.service, view());
    const choose = (tried: ReadonlySet<string> = new Set()) =>
      route.router.choose({ ...this.moment(), zone: settings.zone, tried }, random);
    return this.awaited(callee, () => {
      const selection = selectionOf(route, callee.rule);
      const first = choose(selection?.outsideGroup(random) ?? selection?.excluded);
      const isFinal = selection === null || (first.kind === 'member' && first.tier === 'routable');
      const choice = isFinal ? first : choose(selection.excluded);
      return choice.kind === 'member' ? (route.instances.get(choice.nodeId) ?? null) : null;
    });
  }

  grpcCallsTo(callee: Callee): GrpcCalls {
    const { settings, view } = this.options;
    const route = this.grpcServices.of(callee.service, view());
    return new GrpcCalls(callee, route, { zone: settings.zone, random, moment: () => this.moment() });
  }

  /** All known instances, by node id. */
  instancesOf(service: string): ReadonlyMap<string, Instance> {
    return this.services.of(service, this.options.view()).instances;
  }

  /** The instances that currently get requests. */
  usable({ service, rule }: Callee): readonly Instance[] {
    const route = this.services.of(service, this.options.view());
    const { router, instances } = route;
    const excluded = selectionOf(route, rule)?.excluded;
    const routingStates = router
      .routingStates(performance.now())
      .filter(({ nodeId }) => excluded?.has(nodeId) !== true);
    const best = TIERS.find(
      (tier) => tier !== 'down' && routingStates.some((routingState) => routingState.tier === tier),
    );
    return routingStates.flatMap(({ nodeId, tier }) => (tier === best ? (instances.get(nodeId) ?? []) : []));
  }

  /** Returns the result of `choose`. Waits up to `waitMs` for an instance to appear, then rejects. */
  private async awaited<T>(callee: Callee, choose: () => T | null): Promise<T> {
    for (;;) {
      this.options.changes.check();
      const found = choose();
      if (found !== null) return found;
      const nowMs = performance.now();
      const untilMs = this.awaitedUntilMs.get(callee) ?? nowMs + this.options.settings.waitMs;
      this.awaitedUntilMs.set(callee, untilMs);
      if (nowMs >= untilMs) throw this.noMember(callee);
      await this.options.changes.next(untilMs - nowMs);
    }
  }

  send<T>(callee: Callee, carrier: Carrier<T>, options: CallOptions): Promise<Answered<T>> {
    return publishedCall(callee.service, (call) => this.tryAll(callee, carrier, options, call));
  }

  private async tryAll<T>(
    callee: Callee,
    carrier: Carrier<T>,
    options: CallOptions,
    call: ServiceCall,
  ): Promise<Answered<T>> {
    this.options.changes.check();
    checkRetryOn(carrier.policy?.retryOn);
    const { service } = callee;
    const route = this.services.of(service, this.options.view());
    const tries = this.triesOf(route, callee, carrier);
    const limits = new Limits(options);
    try {
      const next = (): Chosen | null => tries.next(this.moment());
      // Avoids a promise in the usual case that an instance is available.
      let chosen: Chosen | null =
        next() ?? (await limits.within(this.awaited(callee, next), () => this.noMember(callee)));
      let last: Failure | null = null;
      let lastNodeId = '';
      while (chosen !== null) {
        const instance = route.instances.get(chosen.nodeId);
        if (instance === undefined) break;
        if (route.isRpcOnly && carrier.isMessage !== true) throw this.noMember(callee);
        const { result, status } = await this.tryOne({ route, instance, chosen, tries, carrier, limits });
        if (result.kind === 'answered') {
          call.status = status;
          if (carrier.discard === undefined || !tries.mayRepeat(status, carrier.isBodyUsed(), this.moment()))
            return { answer: result.answer, instance };
          carrier.discard(result.answer);
          chosen = next();
          continue;
        }
        limits.check(instance.nodeId, result);
        if (result.kind === 'body-failed') throw result.error;
        [last, lastNodeId] = [result, instance.nodeId];
        const failed = { wasSent: result.wasSent, isBodyUsed: carrier.isBodyUsed() };
        // The retry of a cancelled attempt is already charged to the budget.
        if (result.kind === 'failed' && !tries.mayGoOn(failed, performance.now())) break;
        chosen = next();
      }
      throw unanswered(service, tries.count, lastNodeId, last);
    } finally {
      limits.release();
    }
  }

  private triesOf(
    route: ServiceRoute,
    { rule }: Callee,
    { method, policy }: Pick<Carrier<unknown>, 'method' | 'policy'>,
  ): Tries {
    const { router, budget } = route;
    const options = { router, budget, random, method, zone: this.options.settings.zone, policy };
    if (rule === null) return new Tries(options, performance.now());
    // The view may change while the call waits for an instance.
    const tagged = {
      ...options,
      route: formatRule(rule),
      get excluded() {
        return selectionOf(route, rule)?.excluded;
      },
      get avoided() {
        return selectionOf(route, rule)?.outsideGroup(random);
      },
    };
    return new Tries(tagged, performance.now());
  }

  /** The error for a callee without an instance. */
  noMember(callee: Callee): Error {
    return noMember(callee, this.options.view(), this.options.fault());
  }

  private async tryOne<T>(plan: AttemptPlan<T>): Promise<{ result: AttemptResult<T>; status: number }> {
    const { route, instance, chosen, carrier, limits } = plan;
    const { nodeId, incarnation } = chosen;
    const { router } = route;
    const { isResent, route: routeName } = plan.tries;
    const startedMs = performance.now();
    let status = 200;
    let isUnanswered = true;
    let attempt: Running<T> | null = null;
    const onHead = (given = 200): void => {
      status = given;
      isUnanswered = false;
      const nowMs = performance.now();
      router.responded({ nodeId, incarnation, nowMs, latencyMs: nowMs - (attempt?.sentAtMs ?? startedMs), status });
    };
    attempt = carrier.begin(instance, onHead);
    router.started(nodeId, startedMs);
    limits.hold(attempt);
    const release = this.watch(plan, attempt);
    const forgetTransfer = this.transfers.add(chosen, attempt, () => isUnanswered);
    const result = await attempt.result;
    release();
    if (attempt.streamEnd === null) forgetTransfer();
    else void attempt.streamEnd.then(forgetTransfer);
    router.finished({
      nodeId,
      incarnation,
      nowMs: performance.now(),
      outcome: outcomeOf(result),
      status,
      isResent,
      route: routeName,
    });
    return { result, status };
  }

  /** Cancels the attempt if its instance becomes suspect and a retry is allowed. The returned function ends this. */
  private watch<T>({ chosen, tries, carrier }: AttemptPlan<T>, attempt: Running<T>): () => void {
    const leave = (doubt: Doubt, worst: Tier): void => {
      const waiting = { wasSent: attempt.wasSent, isBodyUsed: carrier.isBodyUsed() };
      if (tries.mayCallOff(waiting, doubt, worst, this.moment())) attempt.callOff(doubt);
    };
    const release = this.waiting.enlist(chosen.nodeId, (doubt) => leave(doubt, 'damped'));
    if (this.lookout === null) this.polledMs = performance.now();
    this.lookout ??= setInterval(() => this.checkForStalled(), POLL_MS).unref();
    if (chosen.tier === 'routable') return release;
    const timeout = setTimeout(
      () => leave({ isFault: true, fault: `no answer for ${DOUBT_MS} ms` }, chosen.tier),
      DOUBT_MS,
    );
    return () => {
      release();
      clearTimeout(timeout);
    };
  }

  /** One timer serves all pending requests, since most finish before it fires. It stops when none is pending. */
  private checkForStalled(): void {
    const nowMs = performance.now();
    if (nowMs - this.polledMs > LATE_MS) this.doubtsItselfUntilMs = nowMs + DOUBT_MS;
    this.polledMs = nowMs;
    if (this.waiting.isEmpty) {
      if (this.lookout !== null) clearInterval(this.lookout);
      this.lookout = null;
      return;
    }
    if (nowMs < this.doubtsItselfUntilMs) return;
    const fault = 'it accepts requests but no longer answers them';
    for (const nodeId of this.services.stalled(nowMs)) this.waiting.callOff(nodeId, { isFault: true, fault });
  }
}

interface AttemptPlan<T> {
  readonly route: ServiceRoute;
  readonly instance: Instance;
  readonly chosen: Chosen;
  readonly tries: Tries;
  readonly carrier: Carrier<T>;
  readonly limits: Limits;
}

function outcomeOf(result: AttemptResult<unknown>): Outcome {
  if (result.kind === 'answered') return 'answered';
  if (result.kind === 'body-failed' || (result.kind === 'called-off' && !result.isFault)) return 'abandoned';
  return result.kind === 'failed' && result.wasSent ? 'broken' : 'unreachable';
}

function checkRetryOn(retryOn: unknown): void {
  if (retryOn === undefined || (Array.isArray(retryOn) && retryOn.every(Number.isInteger))) return;
  throw new TypeError(`retryOn is ${JSON.stringify(retryOn)}: list statuses, such as [502, 503]`);
}
