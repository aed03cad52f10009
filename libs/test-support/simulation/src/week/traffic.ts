/** Draws the work of one step as counts, and follows it through its calls. */
import { type Clients, computeVisitedMean, createGroup, createVisitors } from '../member/clients.js';
import type { Member } from '../member/member.js';
import { type Call as MadeCall, type Failure, isHandler, isRequest, type MetError, UNROUTED } from '../member/work.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Period } from './calendar.js';
import type { Effect, WeekEvent } from './event.js';
import type { Fleet } from './fleet.js';
import { Hosts } from './hosts.js';
import type { Curve, Rhythm } from './rates.js';
import {
  type Answer,
  type Call,
  ERROR_REPLY,
  isMessage,
  REFUSED,
  RESET,
  SERVICES,
  TIMEOUT,
  type Work,
} from './services.js';

const OWN_MS = 8;
const COLD = { seconds: 10, ms: 120 };
const TIMEOUT_MS = 5000;
/** Chronic failures vary up to this factor. Beyond it they would be an incident. */
const CHRONIC_TIMES_MAX = 3;
const SERVER_ERROR: Failure = { class: 'remote', code: '500' };

export interface TrafficListener {
  worked(service: string, count: number, hasFailed: boolean): void;
  /** An incident has reached that problem key. `count`: the work from outside that it has harmed there. */
  harmed(key: string, count: number): void;
}

/** Work or calls with the same fate. */
interface Batch {
  readonly count: number;
  readonly ms: number;
  readonly answer: Answer;
  readonly calls: readonly MadeCall[];
  /** An incident has changed its fate. */
  readonly isHarmed: boolean;
  readonly met?: MetError | undefined;
  /** Replaces the topic to which the work sends. Null: it sends nothing. */
  readonly sendsTo?: string | null | undefined;
}

const failureIn = ({ answer }: Batch): Failure | undefined => (typeof answer === 'object' ? answer : undefined);
/** The topic to which each piece of that work has sent a record. */
const topicOf = ({ sends }: Work, { answer, sendsTo = sends }: Batch): string | undefined =>
  answer === 200 ? (sendsTo ?? undefined) : undefined;
const batchOf = (
  count: number,
  ms: number,
  answer: Answer = 200,
  isHarmed = false,
  calls: Batch['calls'] = [],
): Batch => ({ count, ms, answer, calls, isHarmed });
const matches = (effect: Effect, service: string, { name }: Work): boolean =>
  (effect.service ?? service) === service && (effect.route ?? name) === name;
const workOf = (service: string, route: string | undefined): Work =>
  SERVICES[service]!.work.find(({ name }) => name === route)!;
const READERS = new Map(
  Object.entries(SERVICES).flatMap(([service, { work }]) =>
    work.flatMap((handler) => (handler.reads === undefined ? [] : [[handler.reads, { service, handler }] as const])),
  ),
);

/** The fate of further work, which is given and not drawn. */
type Given = Pick<Effect, 'answer' | 'met'>;

export class Traffic {
  private step: Period = { from: 0, until: 0 };
  private effects: (Effect & { readonly isHarm: boolean; readonly progress: number })[] = [];
  private readonly hosts: Hosts;
  /** Gives each week visits of its own. */
  private readonly salt: number;

  constructor(
    private readonly fleet: Fleet,
    private readonly curves: Readonly<Record<Rhythm, Curve>>,
    private readonly random: SeededRandom,
    private readonly listener: TrafficListener,
  ) {
    this.hosts = new Hosts(random.fork('hosts'));
    this.salt = random.nextUint32();
  }

  play(step: Period, events: readonly WeekEvent[]): void {
    this.step = step;
    this.effects = events.flatMap(({ effects = [], harm, from }) =>
      effects.map((one) => ({
        ...one,
        isHarm: harm !== undefined,
        progress: Math.min(1, (step.until - from) / (one.overSeconds ?? 0)),
      })),
    );
    for (const [service, { work, rhythm = 'shoppers' }] of Object.entries(SERVICES))
      for (const one of work) this.arrive(service, one, this.curves[rhythm](step.from));
  }

  private arrive(service: string, work: Work, level: number): void {
    const {
      random,
      listener,
      step: { from, until },
    } = this;
    const { perSecond = 0, everySeconds = Infinity } = work;
    const seconds = until - from;
    let rate = perSecond * level;
    const effects = this.effects.filter((effect) => matches(effect, service, work));
    for (const effect of effects) {
      const given = (effect.answer ?? effect.met) === undefined ? undefined : effect;
      if (effect.perSecond) {
        const { clientCount } = effect;
        const clients = clientCount ? createGroup(work.name, clientCount) : createVisitors(service, effect.perSecond);
        this.serve(service, work, random.poisson(effect.perSecond * seconds), clients, given);
      }
      if (effect.times === 0 && effect.isHarm) listener.harmed(`service/${service}`, rate * seconds);
      rate *= 1 + ((effect.times ?? 1) - 1) * effect.progress;
    }
    const visitors = createVisitors(work.name === UNROUTED ? 'scanners' : service, rate);
    let mean = isRequest(work.name)
      ? computeVisitedMean(`${this.salt} ${service} ${work.name}`, rate, this.step)
      : rate * seconds;
    for (const effect of effects) {
      if (effect.movedTo === undefined) continue;
      const count = random.poisson(mean * effect.progress);
      if (effect.answer !== undefined) this.serve(service, work, count, visitors, effect);
      this.serve(service, workOf(service, effect.movedTo), count, visitors);
      mean *= 1 - effect.progress;
    }
    const runs = Math.floor(until / everySeconds) - Math.floor(from / everySeconds);
    for (const { count, isHarmed } of this.serve(service, work, runs + random.poisson(mean), visitors))
      if (isHarmed) listener.harmed(`service/${service}`, count);
  }

  private serve(service: string, work: Work, count: number, clients: Clients, given?: Given): Batch[] {
    if (count === 0) return [];
    const members = this.fleet.serving(service);
    const all = members.length === 0 ? [batchOf(count, 1, REFUSED, true)] : [];
    let left = count;
    for (const [at, member] of members.entries()) {
      const own = this.random.binomial(left, 1 / (members.length - at));
      left -= own;
      if (own === 0) continue;
      for (const batch of this.handle(member, at === 0, work, own, given)) {
        all.push(batch);
        member.receive(describe(work, batch), batch.count, this.step, clients);
        this.listener.worked(service, batch.count, failureIn(batch) !== undefined);
      }
    }
    if (all.some(({ isHarmed }) => isHarmed)) this.listener.harmed(`service/${service}`, 0);
    if (work.sends !== undefined) this.deliver(work, all);
    return all;
  }

  /** Gives the records that the work has sent to the service that reads them. */
  private deliver(work: Work, all: readonly Batch[]): void {
    const reader = READERS.get(work.sends ?? '');
    if (reader === undefined) return;
    const count = all.reduce((sum, batch) => sum + (topicOf(work, batch) === work.sends ? batch.count : 0), 0);
    const keys = createVisitors(reader.service, count / (this.step.until - this.step.from));
    const harmed = this.serve(reader.service, reader.handler, count, keys).filter(({ isHarmed }) => isHarmed);
    for (const batch of harmed) this.listener.harmed(`service/${reader.service}`, batch.count);
    if (all.some((batch) => batch.isHarmed && topicOf(work, batch) === undefined))
      this.listener.harmed(`service/${reader.service}`, 0);
  }

  private handle(member: Member, isFirst: boolean, work: Work, count: number, given?: Given): Batch[] {
    if (given !== undefined && !isMessage(work.calls?.[0]?.to ?? ''))
      return [{ ...batchOf(count, OWN_MS, given.answer), met: given.met }];
    const { from } = this.step;
    const effects = this.effects.filter(
      (one) =>
        (one.times ?? one.perSecond ?? one.movedTo) === undefined &&
        matches(one, member.record.service, work) &&
        (one.version ?? member.version) === member.version &&
        (isFirst || !one.isOneMember),
    );
    let all = [batchOf(count, from - member.startedAt < COLD.seconds ? COLD.ms : OWN_MS)];
    for (const effect of effects) if (effect.to === undefined) all = this.split(all, effect, effect.isHarm);
    for (const call of work.calls ?? []) {
      const next: Batch[] = [];
      for (const before of all)
        if (before.answer !== 200) next.push(before);
        else
          for (const [to, results] of this.call(member, call, before.count, effects, given))
            for (const result of results) next.push(afterCall(before, to, result, call));
      all = next;
    }
    for (const [answer, share] of work.usual ?? []) {
      const times = typeof answer === 'object' ? Math.min(CHRONIC_TIMES_MAX, this.curves.failures(from)) : 1;
      all = this.split(all, { answer, share: share * times });
    }
    for (const [met, share] of work.caught ?? []) all = this.split(all, { met, share });
    return all;
  }

  private call(
    { record }: Member,
    call: Call,
    count: number,
    effects: Traffic['effects'],
    given?: Given,
  ): [string, Batch[]][] {
    if (call.service !== undefined) {
      // The client of an inner service is the member that calls it.
      const caller = createGroup(record.nodeId, 1);
      let all = seenByCaller(this.serve(call.service, workOf(call.service, call.route), count, caller, given), call);
      // Such an effect loses the reply on its way, so the service that was called does not notice it.
      for (const effect of effects) {
        if (effect.to !== call.to) continue;
        all = this.split(all, effect, effect.isHarm);
        if (effect.isHarm) this.listener.harmed(`service/${call.service}`, 0);
      }
      return [[call.to, all]];
    }
    const parts = call.hosts
      ? this.hosts.draw(call, count, this.step.from)
      : [{ to: call.to, count, ms: call.ms ?? 1, answer: RESET, share: call.failedShare ?? 0 }];
    return parts.map((part) => {
      let all = [batchOf(part.count, part.ms)];
      for (const effect of effects) {
        if (effect.to !== call.to) continue;
        all = this.split(all, effect, effect.isHarm);
        if (effect.isHarm) this.listener.harmed(`dependency/${part.to.split('//')[1]}`, 0);
      }
      return [part.to, this.split(all, part)];
    });
  }

  /** Applies the effect to its share of what has succeeded so far. */
  private split(all: readonly Batch[], effect: Effect, isHarm = false): Batch[] {
    const { share = 1, answer = 200, moreMs = 0 } = effect;
    const parts: Batch[] = [];
    for (const one of all) {
      const count = one.answer === 200 ? this.random.binomial(one.count, share) : 0;
      const ms = answer === TIMEOUT ? TIMEOUT_MS : one.ms + moreMs;
      if (count < one.count) parts.push(count === 0 ? one : { ...one, count: one.count - count });
      if (count === 0) continue;
      const { met = one.met, sendsTo = one.sendsTo } = effect;
      parts.push({ ...batchOf(count, ms, answer, one.isHarmed || isHarm, one.calls), met, sendsTo });
    }
    return parts;
  }
}

function describe(work: Work, batch: Batch): Parameters<Member['receive']>[0] {
  const { answer, ms, calls, met } = batch;
  if (answer === 'unmatched') return { name: UNROUTED, answer: 404, ms };
  const isErrorReply = typeof answer === 'number' && answer >= 400 && isHandler(work.name);
  const topics = { reads: work.reads, sends: topicOf(work, batch) };
  return { name: work.name, answer, ms, calls, met: met ?? (isErrorReply ? ERROR_REPLY : undefined), ...topics };
}

function afterCall(before: Batch, to: string, result: Batch, call: Call): Batch {
  const write = result.answer === 200 && result.met === undefined ? call.write : undefined;
  const calls = [...before.calls, { to, ms: result.ms, failure: failureIn(result), write }];
  const isHarmed = before.isHarmed || result.isHarmed;
  return {
    ...batchOf(result.count, before.ms + result.ms, answerAfter(result, call), isHarmed, calls),
    met: errorAfter(result, call) ?? before.met,
    sendsTo: before.sendsTo,
  };
}

function answerAfter(result: Batch, { isOptional, refusal }: Call): Answer {
  const failure = failureIn(result);
  if (isOptional) return 200;
  if (failure === undefined) return result.answer;
  const error = failure.error ?? `Error: call failed (${failure.code})`;
  return refusal ?? { class: failure.class, code: '500', error };
}

/** An error reply is an error in the sender too. A failed call is counted as an error only behind a refusal. */
function errorAfter(result: Batch, call: Call): MetError | undefined {
  const isCallFailure = failureIn(result) !== undefined;
  if (isCallFailure ? call.refusal === undefined : result.answer === 200) return result.met;
  return { source: 'call', name: 'Error', via: call.to, isCallFailure };
}

/** Batches that look alike to the caller become one. Only the sender of a message acts on a refusal. */
function seenByCaller(all: readonly Batch[], { to }: Call): Batch[] {
  const seen: Batch[] = [];
  for (const one of all) {
    const reply = isMessage(to) ? one.answer : 200;
    const answer = one.answer === REFUSED ? REFUSED : failureIn(one) ? SERVER_ERROR : reply;
    const at = seen.findIndex(
      (other) => other.answer === answer && other.ms === one.ms && other.isHarmed === one.isHarmed,
    );
    seen[at < 0 ? seen.length : at] = batchOf(one.count + (at < 0 ? 0 : seen[at]!.count), one.ms, answer, one.isHarmed);
  }
  return seen;
}
