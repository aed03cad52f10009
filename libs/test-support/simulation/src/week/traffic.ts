/** Draws the work of one step as counts, and follows it through its calls. */
import type { SeededRandom } from '../seeded-random.js';
import type { Period } from './calendar.js';
import type { Effect, WeekEvent } from './event.js';
import type { Fleet } from './fleet.js';
import { Hosts } from './hosts.js';
import { type Batch, failureIn, type Member } from './member.js';
import type { Curve, Rhythm } from './rates.js';
import { type Answer, type Call, type Failure, REFUSED, RESET, SERVICES, TIMEOUT, type Work } from './services.js';

const OWN_MS = 8;
const COLD = { seconds: 10, ms: 120 };
const TIMEOUT_MS = 5000;
/** Longer work is counted in the step in which it ends. */
const LONG_MS = 2000;
/** Chronic failures vary up to this factor. Beyond it they would be an incident. */
const CHRONIC_TIMES_MAX = 3;
const SERVER_ERROR: Failure = { class: 'remote', code: '500' };

export interface TrafficListener {
  worked(service: string, count: number, hasFailed: boolean): void;
  /** An incident has reached that problem key. `count`: the work from outside that it has harmed there. */
  harmed(key: string, count: number): void;
}

const batchOf = (
  count: number,
  ms: number,
  answer: Answer = 200,
  isHarmed = false,
  uses: Batch['uses'] = [],
): Batch => ({ count, ms, answer, uses, isHarmed });
const matches = (effect: Effect, service: string, { name }: Work): boolean =>
  (effect.service ?? service) === service && (effect.route ?? name) === name;

export class Traffic {
  private step: Period = { from: 0, until: 0 };
  private effects: (Effect & { readonly isHarm: boolean })[] = [];
  private pending: { readonly at: number; readonly count: () => void }[] = [];
  private readonly hosts: Hosts;

  constructor(
    private readonly fleet: Fleet,
    private readonly curves: Readonly<Record<Rhythm, Curve>>,
    private readonly random: SeededRandom,
    private readonly listener: TrafficListener,
  ) {
    this.hosts = new Hosts(random.fork('hosts'));
  }

  play(step: Period, events: readonly WeekEvent[]): void {
    this.step = step;
    this.effects = events.flatMap(({ effects = [], harm }) =>
      effects.map((one) => ({ ...one, isHarm: harm !== undefined })),
    );
    for (const { at, count } of this.pending) if (at <= step.until) count();
    this.pending = this.pending.filter(({ at }) => at > step.until);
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
    let mean = perSecond * level * (until - from);
    for (const effect of this.effects) {
      if (!matches(effect, service, work)) continue;
      if (effect.perSecond) this.serve(service, work, random.poisson(effect.perSecond * (until - from)), effect.answer);
      if (effect.times === 0 && effect.isHarm) listener.harmed(`service/${service}`, mean);
      mean *= effect.times ?? 1;
    }
    const runs = Math.floor(until / everySeconds) - Math.floor(from / everySeconds);
    for (const { count, isHarmed } of this.serve(service, work, runs + random.poisson(mean)))
      if (isHarmed) listener.harmed(`service/${service}`, count);
  }

  private serve(service: string, work: Work, count: number, answer?: Answer): Batch[] {
    if (count === 0) return [];
    const members = this.fleet.serving(service);
    const all = members.length === 0 ? [batchOf(count, 1, REFUSED, true)] : [];
    let left = count;
    for (const [at, member] of members.entries()) {
      const own = this.random.binomial(left, 1 / (members.length - at));
      left -= own;
      if (own === 0) continue;
      for (const batch of answer ? [batchOf(own, OWN_MS, answer)] : this.handle(member, at === 0, work, own)) {
        all.push(batch);
        this.after(batch.ms, () => {
          member.worked(work.name, batch, this.step.until);
          this.listener.worked(service, batch.count, failureIn(batch) !== undefined);
        });
      }
    }
    if (all.some(({ isHarmed }) => isHarmed)) this.listener.harmed(`service/${service}`, 0);
    return all;
  }

  private handle(member: Member, isFirst: boolean, work: Work, count: number): Batch[] {
    const { from } = this.step;
    const effects = this.effects.filter(
      (one) =>
        (one.times ?? one.perSecond) === undefined &&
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
          for (const [to, results] of this.call(call, before.count, effects))
            for (const result of results) {
              this.after(result.ms, () => member.called(to, result, this.step.until));
              next.push(afterCall(before, to, result, call));
            }
      all = next;
    }
    for (const [answer, share] of work.usual ?? []) {
      const times = typeof answer === 'object' ? Math.min(CHRONIC_TIMES_MAX, this.curves.failures(from)) : 1;
      all = this.split(all, { answer, share: share * times });
    }
    return all;
  }

  private call(call: Call, count: number, effects: Traffic['effects']): [string, Batch[]][] {
    if (call.route !== undefined) {
      const service = call.to.slice('http://'.length, -':80'.length);
      const work = SERVICES[service]!.work.find(({ name }) => name === call.route)!;
      return [[call.to, seenByCaller(this.serve(service, work, count))]];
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
  private split(all: readonly Batch[], { share = 1, answer, moreMs = 0 }: Effect, isHarm = false): Batch[] {
    const parts: Batch[] = [];
    for (const one of all) {
      const count = one.answer === 200 ? this.random.binomial(one.count, share) : 0;
      const ms = answer === TIMEOUT ? TIMEOUT_MS : one.ms + moreMs;
      if (count < one.count) parts.push(batchOf(one.count - count, one.ms, one.answer, one.isHarmed, one.uses));
      if (count > 0) parts.push(batchOf(count, ms, answer, one.isHarmed || isHarm, one.uses));
    }
    return parts;
  }

  private after(ms: number, count: () => void): void {
    const { from, until } = this.step;
    const at = ms < LONG_MS ? from : this.random.between(from, until) + ms / 1000;
    if (at <= until) count();
    else this.pending.push({ at, count });
  }
}

function afterCall(before: Batch, to: string, result: Batch, { isOptional }: Call): Batch {
  const failure = isOptional ? undefined : failureIn(result);
  const answer = failure && {
    class: failure.class,
    code: '500',
    via: to,
    error: failure.error ?? `Error: call failed (${failure.code})`,
  };
  return batchOf(result.count, before.ms + result.ms, answer, before.isHarmed || result.isHarmed, [
    ...before.uses,
    { to, ms: result.ms },
  ]);
}

/** Batches that look alike to the caller become one. */
function seenByCaller(all: readonly Batch[]): Batch[] {
  const seen: Batch[] = [];
  for (const one of all) {
    const answer = one.answer === REFUSED ? REFUSED : failureIn(one) ? SERVER_ERROR : 200;
    const at = seen.findIndex(
      (other) => other.answer === answer && other.ms === one.ms && other.isHarmed === one.isHarmed,
    );
    seen[at < 0 ? seen.length : at] = batchOf(one.count + (at < 0 ? 0 : seen[at]!.count), one.ms, answer, one.isHarmed);
  }
  return seen;
}
