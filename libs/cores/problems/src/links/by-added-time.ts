/**
 * Links slow work to where its added time is spent.
 *
 * Each slow route, lagging group and suddenly overloaded service first gets a verdict. A verdict that points to another
 * service is followed into that service, until the chain ends. The ends of the chains become causes. While a slowdown
 * has an open problem, its previous verdict stays until a different verdict has lasted for a while.
 */
import {
  DRASTIC,
  exceedsCount,
  GROWN_TIMES,
  isAwaitedHandler,
  ORDINARY_SHARE,
  PERIOD,
  RECENT_MS,
  SLOW_INTERVALS,
} from '@muster/reports';
import { hasWaited } from '../input/errors.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import { buildSlowSymptom, isAfterFailure, isMedianSlow, listSlowWork } from '../symptoms/of-slow-work.js';
import {
  type CallsSymptom,
  type GroupSymptom,
  filterByKind,
  type SlowSymptom,
  type Symptom,
} from '../symptoms/symptom.js';
import type { Context, Service } from '../topology/topology.js';
import { computeGrowth, computeMeanDurationMs, computeWorkRate } from './added-time.js';
import { type Breakdown, computeBreakdown, isLongPoll } from './breakdown.js';
import type { Explainer, Graph } from './graph.js';
import { blameSlowdowns, type JudgedSlowdown, linkConsequences } from './slow-causes.js';
import { isBatch, judgeSlowdown, type SlowVerdict } from './slow-verdict.js';

/** Holds a verdict together with the last time at which the figures supported that verdict. */
type ConfirmedVerdict = SlowVerdict & { readonly confirmedAtUnixMs: number };

/** Maps the id of each slow service, route or group to its verdict. One evaluation passes this map to the next. */
export type SlowVerdicts = ReadonlyMap<string, ConfirmedVerdict>;

const identifyCause = ({ key, breakdown, rollout }: SlowVerdict): string =>
  [key, breakdown.fault, rollout?.version].join();

/** Explains the slowdowns of one evaluation. Create a new instance for each evaluation, with the previous verdicts. */
export class AddedTimeExplainer {
  readonly verdicts = new Map<string, ConfirmedVerdict>();

  constructor(private readonly previousVerdicts: SlowVerdicts) {}

  readonly explain: Explainer = (graph, context) => {
    const slowByService = Map.groupBy(graph.listUnlinked('slow'), ({ service }) => service);
    const slowdowns = [...slowByService].flatMap(([service, symptoms]) => this.judgeRoutes(service, symptoms, context));
    const lagging = graph.listUnlinked('group').filter(({ condition }) => condition === 'lags');
    slowdowns.push(...lagging.flatMap((lag) => this.judgeLag(lag, graph, context) ?? []));
    slowdowns.push(...this.judgeSuddenOverloads(slowdowns, graph, context));
    const chainEnds = this.followChains(slowdowns, graph, context);
    blameSlowdowns(chainEnds, graph, context);
    for (const slowdown of slowdowns) linkConsequences(slowdown, graph, context);
  };

  /**
   * Decides who is to blame for a slowdown. While the slowdown has an open problem, the previous verdict is returned
   * until a different verdict has lasted for a while. The time since the last slow request does not count towards that
   * wait, because the figures mislead while a slowdown ends.
   */
  private settleVerdict(
    id: string,
    breakdown: Breakdown,
    context: Context,
    { keptMs = PERIOD.ms, origin = breakdown } = {},
  ): SlowVerdict {
    const { past, facts } = context;
    const previous = this.previousVerdicts.get(id);
    const verdict = judgeSlowdown(breakdown, context);
    const nowMs = facts.reports?.nowMs ?? 0;
    const quietMs = origin.slow.length === 0 ? 0 : nowMs - Math.max(...origin.slow.map(({ lastMs }) => lastMs));
    // The new verdict must itself have lasted without a break. It is not enough that the previous verdict has gone
    // unconfirmed for long: if two chains of calls lead to one cause, chance decides which of them the figures show.
    const hasLasted = past.measureLastingMs(`cause/${id}/${identifyCause(verdict)}`) - quietMs >= SLOW_INTERVALS.ms;
    const isOpen = [breakdown, origin].some(({ service }) => past.slow.has(service.key));
    if (previous !== undefined && isOpen && identifyCause(previous) !== identifyCause(verdict)) {
      const isPreviousRecent = past.agoMs(previous.confirmedAtUnixMs) - quietMs < keptMs;
      if (verdict.breakdown.fault === 'unknown' || !hasLasted || isPreviousRecent) {
        this.verdicts.set(id, previous);
        return previous;
      }
    }
    this.verdicts.set(id, { ...verdict, confirmedAtUnixMs: facts.nowUnixMs });
    return verdict;
  }

  /**
   * Judges the slow routes of a service together, because combined figures vary less. A route gets its own verdict only
   * if the route waits for a different target than the service as a whole.
   */
  private judgeRoutes(service: Service, symptoms: readonly SlowSymptom[], context: Context): JudgedSlowdown[] {
    const isOpen = context.past.slow.has(service.key);
    const routes = symptoms.flatMap((symptom) => {
      const alone = computeBreakdown(service, symptom.work ? [symptom.work] : [], symptom.sinceMs, context);
      return alone === undefined || (isLongPoll(alone) && !isOpen) ? [] : { symptom, alone };
    });
    const slowWork = routes.flatMap(({ alone }) => alone.slow);
    if (slowWork[0] === undefined) return [];
    // Jobs, and routes whose median duration is normal, are left out if any other route is slow. They may
    // be slow for unrelated reasons.
    const mainWork = slowWork.filter((work) => isMedianSlow(work) && !isBatch(work));
    const whole = computeBreakdown(service, mainWork.length > 0 ? mainWork : slowWork, slowWork[0].sinceMs, context);
    if (whole === undefined) return [];

    const verdict = this.settleVerdict(service.key, whole, context);
    return routes.map(({ symptom, alone }) => {
      const id = `${service.key} ${symptom.work?.name}`;
      if (waitsForOtherTarget(alone, verdict.breakdown))
        return { symptom, alone, ...this.settleVerdict(id, alone, context) };
      this.verdicts.set(id, { ...verdict, confirmedAtUnixMs: context.facts.nowUnixMs });
      return { symptom, alone, ...verdict };
    });
  }

  /** Decides whether a consumer group falls behind because each record takes longer, or because more records arrive. */
  private judgeLag(lag: GroupSymptom, graph: Graph, context: Context): JudgedSlowdown | undefined {
    const { facts, past, topology } = context;
    const service = topology.findConsumer(lag.group);
    if (service === undefined || facts.reports?.baselines.get(service.name)?.isOff !== false) return undefined;
    const slowHandlers = listSlowWork(service, facts).filter(({ name }) => isAwaitedHandler(name));
    // The start is moved back by about a minute, because the lag had been growing for that
    // long before its trend showed.
    const sinceMs = facts.reports.nowMs - past.agoMs(lag.sinceUnixMs) - RECENT_MS;
    const measured = computeBreakdown(service, slowHandlers, sinceMs, context);
    if (measured === undefined) return undefined;

    const rateGrowth = computeGrowth(measured.load, computeWorkRate);
    const isSlower =
      slowHandlers.length > 0 ||
      computeGrowth(measured.load, computeMeanDurationMs) >= Math.max(GROWN_TIMES, rateGrowth);
    const recordCount = measured.load.now.n;
    const hasMoreRecords = rateGrowth > 1 + ORDINARY_SHARE && exceedsCount(recordCount, recordCount / rateGrowth);
    const fault = hasMoreRecords ? 'traffic' : 'unknown';
    const breakdown: Breakdown = isSlower ? measured : { ...measured, fault, wait: undefined, isBlocked: false };
    const symptom = graph.add(buildSlowSymptom(service, measured.sinceMs, context));
    graph.link(lag, [symptom], 'added-time');
    // The first verdict on a consumer group's lag is kept while the problem is open. Otherwise the consumers would
    // later seem to get more traffic, when they only catch up on their backlog.
    return { symptom, isOfLag: true, ...this.settleVerdict(lag.key, breakdown, context, { keptMs: Infinity }) };
  }

  /**
   * Judges services whose requests time out before any route has been slow for long enough to have a symptom. Such a
   * service counts as slow only if its work as a whole has become drastically slower.
   */
  private judgeSuddenOverloads(judged: readonly JudgedSlowdown[], graph: Graph, context: Context): JudgedSlowdown[] {
    const { reports } = context.facts;
    if (reports === undefined) return [];
    // Timeouts that have lasted without a slowdown do not come from a load that has risen since.
    const isSudden = ({ key, sinceOnset }: WorkSymptom): boolean =>
      context.past.slow.has(key) || (sinceOnset?.sinceMs ?? 0) < RECENT_MS;
    const timeouts = graph
      .listUnlinked('failed')
      .filter((work) => work.isMaterial && work.failures.class === 'timeout' && isSudden(work));
    return [...new Set(timeouts.map(({ service }) => service))].flatMap((service) => {
      const baselines = reports.baselines.get(service.name);
      if (!baselines || baselines.isOff || judged.some(({ symptom }) => symptom.service === service)) return [];
      // A service is skipped if a failure elsewhere has recently kept its requests waiting. Those requests all end at
      // once, and make the service look slow.
      if (isAfterFailure(service, context) && context.past.heldUp.get(service.key)?.by !== service.key) return [];
      const breakdown = computeBreakdown(service, baselines.slow, reports.nowMs - PERIOD.ms, context);
      if (breakdown === undefined || computeGrowth(breakdown.load, computeMeanDurationMs) < DRASTIC.times) return [];
      const symptom = graph.add(buildSlowSymptom(service, breakdown.sinceMs, context));
      return { symptom, ...this.settleVerdict(service.key, breakdown, context) };
    });
  }

  /**
   * Links each slowdown whose time is spent in another service or at a failing server, and returns the other slowdowns.
   * The given list grows during the loop, because each called service that has no verdict yet is appended.
   */
  private followChains(slowdowns: JudgedSlowdown[], graph: Graph, context: Context): JudgedSlowdown[] {
    const chainEnds: JudgedSlowdown[] = [];
    for (const slowdown of slowdowns) {
      const { symptom, callee, breakdown, alone } = slowdown;
      const next =
        callee === undefined
          ? (findFailureAtTarget(slowdown, graph) ?? findUnansweredCalls(slowdown, graph, context))
          : this.findOrAddCallee(slowdown, callee, slowdowns, graph, context);
      if (next === undefined) {
        chainEnds.push(slowdown);
      } else if (graph.collectExplained([symptom]).has(next)) {
        // If services wait for each other in a circle, the chain ends here with an unknown fault.
        const unknown: Breakdown = { ...breakdown, fault: 'unknown' };
        chainEnds.push({ ...slowdown, key: symptom.key, callee: undefined, breakdown: unknown });
      } else {
        graph.link(symptom, [next], 'added-time', { breakdown, alone });
      }
    }
    return chainEnds;
  }

  /**
   * Returns the symptom that says that the called service is slow. If there is none, one is added to the graph, and the
   * verdict on the called service is appended to `slowdowns`.
   */
  private findOrAddCallee(
    caller: JudgedSlowdown,
    callee: Breakdown,
    slowdowns: JudgedSlowdown[],
    graph: Graph,
    context: Context,
  ): SlowSymptom {
    const existing = slowdowns.find(
      ({ symptom, isOfLag }) => symptom.key === caller.key && !isOfLag && symptom.work?.name === callee.slow[0]?.name,
    );
    if (existing !== undefined) return existing.symptom;
    const origin = caller.origin ?? caller.alone;
    const symptom = graph.add(
      buildSlowSymptom(context.topology.getService(callee.service.name), callee.sinceMs, context),
    );
    slowdowns.push({ symptom, origin, ...this.settleVerdict(caller.key, callee, context, { origin }) });
    return symptom;
  }
}

/**
 * True if one route waits for a different target than its whole service, and the service's own load is not the fault.
 */
function waitsForOtherTarget(route: Breakdown, whole: Breakdown): boolean {
  const targetKey = route.fault === 'target' ? route.wait?.target.key : undefined;
  const isOtherTarget = targetKey !== undefined && targetKey !== whole.wait?.target.key;
  return isOtherTarget && ['target', 'connection', 'unknown'].includes(whole.fault);
}

/**
 * Returns a failure that explains the slow work: its calls fail in DNS, at a proxy or by the caller's own fault, no
 * member reads their topic, their dependency fails, or the thread pool that it waits for is blamed for failures too.
 */
function findFailureAtTarget({ symptom, key, breakdown }: JudgedSlowdown, graph: Graph): Symptom | undefined {
  if (breakdown.fault === 'threads')
    return graph.causes.find((cause) => cause.kind === 'thread-pool' && cause.key === symptom.key)?.symptoms[0];
  const explainedCalls = filterByKind('calls', graph.listSymptomsAt(symptom.key)).find(
    (calls) =>
      calls.target.key === breakdown.wait?.target.key &&
      ['shared-step', 'caller', 'topic'].includes(graph.listLinksFrom(calls)[0]?.basis ?? ''),
  );
  return explainedCalls ?? filterByKind('dependency', graph.listMaterialAt(key))[0];
}

/**
 * Returns the calls that the slow work waits for, if many of them time out although their target is quick. The time is
 * then spent waiting for answers that never come, so the loss of those answers is the trouble.
 */
function findUnansweredCalls(
  { symptom, breakdown }: JudgedSlowdown,
  graph: Graph,
  { past }: Context,
): Symptom | undefined {
  // An open slowdown explains the timeouts that come later.
  if (breakdown.fault !== 'connection' || past.slow.has(symptom.key)) return undefined;
  const timesOut = ({ calls, failed, count, missingReplies }: CallsSymptom): boolean =>
    missingReplies.some(({ isFailing }) => isFailing) ||
    (failed >= ORDINARY_SHARE * count && calls.some(({ failures }) => failures !== undefined && hasWaited(failures)));
  return filterByKind('calls', graph.listSymptomsAt(symptom.key)).find(
    (calls) => calls.target.key === breakdown.wait?.target.key && timesOut(calls),
  );
}
