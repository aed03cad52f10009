/**
 * Sums up the work that a problem loses. The leader keeps the sum in memory, and stores it only with the end of the
 * problem. A total that may lack a part, as under a new leader, is marked as a lower bound.
 */
import type { LostWork, Problem } from '@muster/contracts';
import { isHandler, isInTotals, isJob, isTarget, RECOVERY_MS, sumBy, type Toll, UNFOLDING_MS } from '@muster/reports';
import type { Incident } from '../incidents/incidents.js';
import { ANY_ROUTE, type LossSymptom } from '../symptoms/loss.js';
import { type CallsSymptom, filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';

/** A part is one loss of one series. */
interface Part {
  readonly key: string;
  readonly form: string | undefined;
  readonly route: string;
  /** Holds the key of what the calls go to, if the series is one of calls. */
  readonly target: string | undefined;
  /** This much belongs to an earlier part, or was lost long before the problem began. */
  readonly before: number;
  readonly fromUnixMs: number;
  lost: number;
  untilUnixMs: number;
  seenAtUnixMs: number;
}

const sumLost = (parts: readonly Part[]): number => sumBy(parts, ({ lost }) => lost);

export class Totals {
  private readonly parts = new Map<Toll, Part>();
  /** Holds one entry `CALLER CALLEE` for each two services of which the first depends on the second. */
  private readonly dependencies = new Set<string>();
  /** Holds the services that have also lost work to another problem, so that only their routes say what is whose. */
  private readonly shared = new Set<string>();
  private clients = 0;
  /** Trouble other than counted work, such as a member that is down, was last seen at this time. */
  private otherTroubleAtUnixMs = 0;

  constructor(
    private readonly openedAtUnixMs: number,
    private isPartial: boolean,
  ) {}

  /** Call this method in each evaluation until the problem closes, because counts arrive some seconds late. */
  follow(key: string, incidents: readonly Incident[], context: Context): void {
    const { nowUnixMs } = context.facts;
    for (const service of listFailingElsewhere(key, incidents)) this.shared.add(service);
    const { symptoms = [], victims = [] } = incidents.find((incident) => incident.key === key) ?? {};
    for (const { link } of victims) this.dependencies.add(`${link.from.key} ${link.to.key}`);
    for (const symptom of symptoms) {
      if (isOtherTrouble(symptom)) this.otherTroubleAtUnixMs = nowUnixMs;
      this.isPartial ||= hidesLostWork(symptom);
      if (symptom.kind === 'loss' && !isHandler(symptom.route))
        this.clients = Math.max(this.clients, symptom.loss.clients?.hurt ?? 0);
      if (symptom.kind === 'loss' || symptom.kind === 'calls')
        for (const [route, toll] of listTolls(symptom, this.shared, context))
          if (toll !== undefined) this.note(toll, route, symptom, context);
    }
    for (const [toll, part] of this.parts)
      if (nowUnixMs - part.seenAtUnixMs < RECOVERY_MS && toll.lost - part.before !== part.lost)
        [part.lost, part.untilUnixMs] = [toll.lost - part.before, nowUnixMs - toll.agoMs];
  }

  /** `stored` is the total that the problem had when it was last over, which another leader may have counted. */
  sumUp(stored: LostWork | undefined): Pick<Problem, 'lostWork' | 'lastedMs' | 'endedAtUnixMs'> | undefined {
    const all = [...this.parts.values()].filter(({ lost }) => lost >= 1);
    const calls = all.filter(({ route }) => isTarget(route));
    // Work that has caught its error has ended well, so it only shows for how long the trouble went on.
    const own = all.filter(({ route, form }) => !isTarget(route) && form !== 'caught');
    const work = own.length === 0 ? calls : chooseParts(own, this.shared);
    const count = Math.round(work === calls ? sumLost(calls) : countOnce(work, calls, this.dependencies));
    if (count === 0 || (this.isPartial && count < (stored?.count ?? 0)))
      return stored && { lostWork: { count: stored.count, unit: stored.unit, isPartial: true } };
    const from = Math.min(...work.map(({ fromUnixMs }) => fromUnixMs));
    const until = Math.max(...work.map(({ untilUnixMs }) => untilUnixMs));
    // The problem itself may be longer than its loss, as when a cache has hidden failing calls.
    const later = all.map(({ untilUnixMs }) => untilUnixMs).filter((at) => at > until + RECOVERY_MS);
    const hasBegunEarlier = this.isPartial || this.otherTroubleAtUnixMs > 0 || this.openedAtUnixMs < from - RECOVERY_MS;
    const start = hasBegunEarlier ? Math.min(from, this.openedAtUnixMs) : from;
    const lastedMs = Math.round(Math.max(start, until, this.otherTroubleAtUnixMs, ...later) - start);
    const unit = nameUnit(work.reduce((most, part) => (part.lost > most.lost ? part : most)).route);
    const extent = this.isPartial
      ? { isPartial: true as const }
      : { durationMs: Math.round(Math.max(0, until - from)) };
    const lostWork = { count, unit, ...(this.clients > 0 && { clients: this.clients }), ...extent };
    return { lostWork, lastedMs, endedAtUnixMs: Math.round(start + lastedMs) };
  }

  private note(toll: Toll, route: string, symptom: LossSymptom | CallsSymptom, { facts, topology }: Context): void {
    const { nowUnixMs } = facts;
    const { key, form, service } = symptom;
    const known = this.parts.get(toll);
    if (known !== undefined) {
      known.seenAtUnixMs = nowUnixMs;
      return;
    }
    for (const caller of topology.listUsualCallers(service).keys()) this.dependencies.add(`${caller} ${key}`);
    const onsetUnixMs = nowUnixMs - toll.agoMs - toll.ms;
    const isOlder = onsetUnixMs < this.openedAtUnixMs - UNFOLDING_MS;
    // A loss that distinct clients have shown reaches back, and may include what an earlier part has counted.
    const overlapping = [...this.parts.values()].filter(
      (part) => part.key === key && part.form === form && part.route === route && part.untilUnixMs > onsetUnixMs + 1000,
    );
    this.parts.set(toll, {
      key,
      form,
      route,
      lost: 0,
      untilUnixMs: 0,
      seenAtUnixMs: nowUnixMs,
      target: symptom.kind === 'calls' ? symptom.target.key : undefined,
      before: isOlder ? toll.lost : Math.min(toll.lost, sumLost(overlapping)),
      fromUnixMs: isOlder ? nowUnixMs : onsetUnixMs,
    });
  }
}

const listFailingElsewhere = (key: string, incidents: readonly Incident[]): string[] =>
  incidents
    .flatMap((other) => (other.key === key ? [] : filterByKind('failed', other.symptoms)))
    .map((failed) => failed.key);

/** The failures of a whole service are counted sooner than those of its routes, and include routes that no report names. */
function listTolls(
  symptom: LossSymptom | CallsSymptom,
  shared: ReadonlySet<string>,
  { facts }: Context,
): (readonly [string, Toll | undefined])[] {
  const { series, ledger } = facts.reports?.baselines.get(symptom.service.name) ?? {};
  const read = (name: string) => [name, series?.get(name)?.ledger.failures.toll] as const;
  if (symptom.kind === 'calls') return symptom.calls.flatMap(({ to }) => (isTarget(to) ? [read(to)] : []));
  if (symptom.form !== 'failed') return [[symptom.route, symptom.loss.toll]];
  const isAlone = isInTotals(symptom.route) && !shared.has(symptom.key);
  return [read(symptom.route), [ANY_ROUTE, isAlone ? ledger?.all.failures.toll : undefined]];
}

const isOtherTrouble = (symptom: Symptom): boolean =>
  symptom.isMaterial &&
  !symptom.isLeftOver &&
  !['calls', 'dependency', 'external', 'version'].includes(symptom.kind) &&
  (symptom.kind !== 'loss' || hidesLostWork(symptom));

/** Nobody counts the work that hangs, that has no account, or that is sent to a member which does not answer. */
function hidesLostWork(symptom: Symptom): boolean {
  if (!symptom.isMaterial) return false;
  if (symptom.kind === 'member') return symptom.condition !== 'marked' && symptom.service.servingCount === 0;
  return symptom.kind === 'loss' && (symptom.form === 'failed' ? symptom.isStuck : symptom.loss.toll === undefined);
}

/** For each service and form, takes either the count of the whole service or those of its routes. */
const chooseParts = (parts: readonly Part[], shared: ReadonlySet<string>): Part[] =>
  [...Map.groupBy(parts, ({ key, form, route }) => `${key} ${form} ${isInTotals(route)}`).values()].flatMap((group) => {
    const whole = group.filter(({ route }) => route === ANY_ROUTE);
    const routes = group.filter(({ route }) => route !== ANY_ROUTE);
    if (routes[0]?.form === 'failed' && shared.has(routes[0].key)) return routes;
    // The usual refusals of all other routes blur the count of the service, so one route that rejects says it better.
    const times = group[0]?.form === 'rejected' && new Set(routes.map(({ route }) => route)).size === 1 ? 3 : 0.9;
    return sumLost(whole) >= times * sumLost(routes) ? whole : routes;
  });

/** The error that sends a record to a topic of dead letters is the same loss as that record. */
function countOwn(parts: readonly Part[]): number {
  const deadLetters = sumLost(parts.filter(({ form }) => form === 'dead-letters'));
  return Math.max(deadLetters, sumLost(parts) - deadLetters);
}

/**
 * What a service loses for a caller that loses work too, including retries, is counted only at that caller. That is the
 * caller's failed calls to it. A refusal fails no call, so a loss that none of the caller's failed calls explains is
 * taken, once, from the other services that it depends on.
 */
function countOnce(work: readonly Part[], calls: readonly Part[], dependencies: ReadonlySet<string>): number {
  const lostBy = new Map([...Map.groupBy(work, ({ key }) => key)].map(([key, parts]) => [key, countOwn(parts)]));
  const left = new Map(lostBy);
  const take = (callee: string, most: number): number => {
    const taken = Math.min(left.get(callee) ?? 0, most);
    left.set(callee, (left.get(callee) ?? 0) - taken);
    return taken;
  };
  for (const [caller, lost] of lostBy) {
    const ofCaller = calls.filter(({ key }) => key === caller);
    let unexplained = Math.max(0, lost - sumLost(ofCaller));
    for (const callee of lostBy.keys()) {
      const failedCalls = sumLost(ofCaller.filter(({ target }) => target === callee));
      if (callee === caller) continue;
      if (failedCalls > 0) take(callee, failedCalls);
      else if (dependencies.has(`${caller} ${callee}`)) unexplained -= take(callee, unexplained);
    }
  }
  // In a cycle of calls, each service would leave all its loss to the other.
  return Math.max(
    sumBy([...left.values()], (lost) => lost),
    Math.min(...lostBy.values()),
  );
}

/** A consumer may try one message many times, so its failures count attempts. */
function nameUnit(route: string): string {
  if (isTarget(route)) return 'call';
  if (isHandler(route)) return isInTotals(route) ? 'message' : 'attempt';
  return isJob(route) ? 'run' : 'request';
}
