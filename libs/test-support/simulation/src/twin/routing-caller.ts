/** A gateway or the client: the real routing cores, driven as their shells drive them. */
import type { MemberStatusView } from '@muster/contracts';
import {
  Admission,
  type AgedMoment,
  type Chosen,
  type Doubt,
  FairPool,
  type Outcome,
  PendingAttempts,
  RetryBudget,
  Router,
  ROUTING_DEFAULTS,
  Selection,
  type Tier,
  TRANSFER_CHECK_MS,
  Transfers,
  Tries,
} from '@muster/routing';
import type { SeededRandom } from '../seeded-random.js';
import { CALLER_ZONE, type Fleet } from './fleet.js';
import { answerOf } from './round-robin.js';
import type { Caller, CallerKind, Ending, Request } from './types.js';

export interface View {
  readonly members: readonly MemberStatusView[];
  ageMs(): number;
}

interface Service {
  readonly router: Router;
  readonly budget: RetryBudget;
  selection: Selection | null;
}

/** One request, over all its attempts. */
interface Call {
  readonly request: Request;
  readonly router: Router;
  readonly tries: Tries;
  readonly caller: string | undefined;
  readonly end: (ending: Ending) => void;
  /** Ends the current attempt. */
  abandon: () => void;
}

const VIEW_STALE_MS = 30_000;
const POLL_MS = 100;
const SPLIT = { split: ['0', '1'].map((version) => ({ tags: { version }, weight: 1 })) };

export class RoutingCaller implements Caller {
  /** The most attempts that one request has had. */
  triesMax = 0;
  private readonly services = new Map<string, Service>();
  private readonly waiting = new PendingAttempts();
  private readonly transfers = new Transfers();
  private readonly admission: Admission | null;
  private readonly doubtMs: number;
  private addresses = new Map<string, string>();

  constructor(
    private readonly kind: CallerKind,
    private readonly fleet: Fleet,
    private readonly view: View,
    private readonly places: FairPool,
    private readonly random: SeededRandom,
  ) {
    this.admission = kind === 'client' ? null : new Admission({ requests: places });
    this.doubtMs = kind === 'client' ? 1000 : 2000;
    this.repeat(POLL_MS, () => this.checkForStalls());
    this.repeat(TRANSFER_CHECK_MS, () => this.transfers.check());
  }

  /** Everything that the cores still hold for requests. */
  get heldCount(): number {
    const placeCount = [...this.services.keys()].reduce((sum, name) => sum + this.places.heldBy(name), 0);
    const states = [...this.services.values()].flatMap(({ router }) => router.routingStates(this.nowMs));
    return placeCount + (this.waiting.isEmpty ? 0 : 1) + states.reduce((sum, { inflight }) => sum + inflight, 0);
  }

  update(): void {
    const { members } = this.view;
    this.addresses = new Map(members.map(({ nodeId, httpUrl }) => [nodeId, httpUrl?.slice('http://'.length) ?? '']));
    for (const [name, service] of this.services) this.fill(name, service);
    this.waiting.update(members, new Set());
    this.transfers.update(members);
  }

  send(request: Request, onEnd: (ending: Ending) => void): void {
    const { clock } = this.fleet;
    const ticket = this.admission?.admit(request.service, request.route, this.nowMs);
    if (typeof ticket === 'string') return onEnd({ kind: ticket === 'full' ? 'full' : 'failed' });
    const { router, budget, selection } = this.serviceOf(request.service);
    const affinity = this.kind === 'sticky' ? { key: request.client } : null;
    const [method = ''] = request.route.split(' ');
    const chosenBy = {
      affinity,
      excluded: selection?.excluded,
      avoided: selection?.outsideGroup(this.random, affinity),
    };
    const tries = new Tries(
      { router, budget, random: this.random, method, zone: CALLER_ZONE, ...chosenBy },
      this.nowMs,
    );
    const deadline = clock.after(request.deadlineMs, () => {
      call.abandon();
      ticket?.end(this.nowMs, true);
      onEnd({ kind: 'failed' });
    });
    const end = (ending: Ending): void => {
      deadline.cancel();
      if (ending.kind === 'answered') ticket?.answered(this.nowMs);
      if (ending.kind === 'answered' && request.readMs > 0) clock.after(request.readMs, () => ticket?.end(this.nowMs));
      else ticket?.end(this.nowMs);
      onEnd(ending);
    };
    const call: Call = { request, router, tries, caller: affinity?.key, end, abandon: () => {} };
    this.tryNext(call);
  }

  private get nowMs(): number {
    return this.fleet.clock.nowMs();
  }

  private tryNext(call: Call): void {
    const chosen = call.tries.next(this.moment());
    this.triesMax = Math.max(this.triesMax, call.tries.count);
    if (chosen === null) call.end({ kind: call.tries.count === 0 ? 'nobody' : 'failed' });
    else this.attempt(call, chosen);
  }

  private attempt(call: Call, chosen: Chosen): void {
    const { request, router, tries, caller } = call;
    const { nodeId, incarnation, tier } = chosen;
    const [startedMs, about] = [this.nowMs, { nodeId, incarnation, caller, isResent: tries.isResent }];
    const process = this.fleet.listenerAt(this.addresses.get(nodeId) ?? '');
    const waiting = { wasSent: process !== null, isBodyUsed: false };
    let isOver = false;
    const finish = (outcome: Outcome, status?: number): void => {
      isOver = true;
      release();
      forget();
      timeout?.cancel();
      router.finished({ ...about, nowMs: this.nowMs, outcome, status });
    };
    const fail = (): void => {
      if (isOver) return;
      finish(waiting.wasSent ? 'broken' : 'unreachable');
      if (tries.mayGoOn(waiting, this.nowMs)) this.tryNext(call);
      else call.end({ kind: 'failed' });
    };
    const leave = (doubt: Doubt, worst: Tier): void => {
      if (isOver || !tries.mayCallOff(waiting, doubt, worst, this.moment())) return;
      finish(doubt.isFault ? 'unreachable' : 'abandoned');
      this.tryNext(call);
    };
    const release = this.waiting.enlist(nodeId, (doubt) => leave(doubt, 'damped'));
    const forget = this.transfers.add(chosen, { progress: () => 0, cut: fail }, () => true);
    const timeout =
      tier === 'routable'
        ? null
        : this.fleet.clock.after(this.doubtMs, () => leave({ isFault: true, fault: '' }, tier));
    call.abandon = () => finish('abandoned');
    router.started(nodeId, startedMs);
    if (process === null) return void this.fleet.clock.after(1, fail);
    process.take(request, (status) => {
      if (isOver || status === null) return fail();
      router.responded({ ...about, nowMs: this.nowMs, latencyMs: this.nowMs - startedMs, status });
      finish('answered', status);
      call.end(answerOf(process, status));
    });
  }

  private checkForStalls(): void {
    if (this.waiting.isEmpty) return;
    for (const { router } of this.services.values())
      for (const nodeId of router.stalled(this.nowMs)) this.waiting.callOff(nodeId, { isFault: true, fault: '' });
  }

  private serviceOf(name: string): Service {
    const known = this.services.get(name);
    if (known !== undefined) return known;
    const router = new Router({ ...ROUTING_DEFAULTS, stallMs: this.doubtMs });
    const service = { router, budget: new RetryBudget(), selection: null };
    this.services.set(name, service);
    this.fill(name, service);
    return service;
  }

  private fill(name: string, service: Service): void {
    const members = this.view.members.filter((member) => member.service === name && member.excluded === undefined);
    service.router.update(members, new Set(), this.nowMs);
    if (this.kind === 'split') service.selection = new Selection(members, SPLIT);
  }

  private moment(): AgedMoment {
    const viewAgeMs = this.view.ageMs();
    return { nowMs: this.nowMs, viewAgeMs, isViewStale: viewAgeMs > VIEW_STALE_MS };
  }

  private repeat(everyMs: number, run: () => void): void {
    this.fleet.clock.after(everyMs, () => {
      run();
      this.repeat(everyMs, run);
    });
  }
}
