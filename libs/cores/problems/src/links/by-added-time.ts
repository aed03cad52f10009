/** Links slow work to where its added time goes, and the failures that a slowdown brings about to that slowdown. */
import {
  DRASTIC,
  exceedsCount,
  GROWN_TIMES,
  isAwaitedHandler,
  LEVELS,
  ORDINARY_SHARE,
  OTHER_CAUSE_MS,
  SLOW_INTERVALS,
  SLOW_WINDOW,
  worstOf,
} from '@muster/reports';
import { hasWaited, isDefect } from '../input/errors.js';
import { lossOf } from '../input/prose.js';
import { isAfterFailure, slowSince, slowWorkOf } from '../symptoms/of-slow-work.js';
import { type GroupSymptom, only, type SlowSymptom, type Symptom } from '../symptoms/symptom.js';
import type { Context, Service } from '../topology/topology.js';
import { growthOf, meanMsOf, rateOf } from './added-time.js';
import { type Breakdown, breakdownOf, isLongPoll } from './breakdown.js';
import type { SlowCause } from './cause.js';
import type { Explainer, Graph } from './graph.js';
import { isBatch, starvedHostOf, type Verdict, verdictOf } from './slow-verdict.js';

/** By service, route or group: the verdict of the last evaluation, and when the figures have last supported it. */
export type Verdicts = ReadonlyMap<string, Verdict & { readonly confirmedAtUnixMs: number }>;

interface Judged extends Verdict {
  readonly symptom: SlowSymptom;
  readonly alone?: Breakdown;
  /** Set for a service that is judged only because this work of a caller is slow. */
  readonly origin?: Breakdown;
  readonly isOfLag?: boolean;
}

const causeOf = ({ key, breakdown, rollout }: Verdict): string => [key, breakdown.fault, rollout?.version].join();
/** With these faults, the process itself holds up its calls. */
const OF_PROCESS = ['cpu', 'gc', 'starved', 'traffic'];

/** Serves one evaluation. */
export class AddedTimeExplainer {
  readonly verdicts = new Map<string, Verdict & { readonly confirmedAtUnixMs: number }>();

  constructor(private readonly before: Verdicts) {}

  readonly explain: Explainer = (graph, context) => {
    const ofRoutes = Array.from(
      Map.groupBy(graph.unlinked('slow'), ({ service }) => service),
      ([service, own]) => this.ofRoutes(service, own, context),
    ).flat();
    const lagging = graph.unlinked('group').filter(({ condition }) => condition === 'lags');
    const all = [...ofRoutes, ...lagging.flatMap((one) => this.ofLag(one, graph, context) ?? [])];
    all.push(...this.ofSuddenLoad(all, graph, context));
    const ends = this.follow(all, graph, context);
    blameAll(ends, graph, context);
    for (const one of all) claimFailures(one, graph, context);
  };

  /** As a slowdown ends its figures mislead, so another cause of an open one must hold for a while of slow work. */
  private settled(
    id: string,
    breakdown: Breakdown,
    context: Context,
    { keptMs = OTHER_CAUSE_MS, origin = breakdown } = {},
  ): Verdict {
    const { past, facts } = context;
    const [last, verdict] = [this.before.get(id), verdictOf(breakdown, context)];
    const { nowMs = 0 } = facts.reports ?? {};
    const quietMs = origin.slow.length === 0 ? 0 : nowMs - Math.max(...origin.slow.map(({ lastMs }) => lastMs));
    // Chance decides between two paths to one cause, so the last verdict may long be unconfirmed, and still right.
    const heldMs = past.lastedMs(`cause/${id}/${causeOf(verdict)}`) - quietMs;
    const isDoubted =
      last !== undefined &&
      [breakdown, origin].some(({ service }) => past.slow.has(service.key)) &&
      causeOf(last) !== causeOf(verdict) &&
      (verdict.breakdown.fault === 'unknown' ||
        heldMs < SLOW_INTERVALS.ms ||
        past.agoMs(last.confirmedAtUnixMs) - quietMs < keptMs);
    this.verdicts.set(id, isDoubted ? last : { ...verdict, confirmedAtUnixMs: facts.nowUnixMs });
    return isDoubted ? last : verdict;
  }

  /** The routes of a service are judged together, which evens out chance, unless they wait for different targets. */
  private ofRoutes(service: Service, symptoms: readonly SlowSymptom[], context: Context): Judged[] {
    const isOpen = context.past.slow.has(service.key);
    const each = symptoms.flatMap((symptom) => {
      const alone = breakdownOf(service, [symptom.work ?? []].flat(), symptom.sinceMs, context);
      return alone === undefined || (isLongPoll(alone) && !isOpen) ? [] : { symptom, alone };
    });
    const all = each.flatMap(({ alone }) => alone.slow);
    // A batch or a tail may have been slow for long, and for a reason of its own.
    const main = all.filter((one) => one.level === LEVELS[0] && !isBatch(one));
    const whole = all[0] && breakdownOf(service, main.length > 0 ? main : all, all[0].sinceMs, context);
    if (whole === undefined) return [];
    const verdict = this.settled(service.key, whole, context);
    const { fault, wait } = verdict.breakdown;
    return each.map(({ symptom, alone }) => {
      const target = alone.fault === 'target' ? alone.wait?.target.key : undefined;
      const isApart =
        target !== undefined && target !== wait?.target.key && ['target', 'connection', 'unknown'].includes(fault);
      const id = `${service.key} ${symptom.work?.name}`;
      if (!isApart) this.verdicts.set(id, { ...verdict, confirmedAtUnixMs: context.facts.nowUnixMs });
      return { symptom, alone, ...(isApart ? this.settled(id, alone, context) : verdict) };
    });
  }

  /** A consumer falls behind because each record takes longer, or else because more of them come. */
  private ofLag(lag: GroupSymptom, graph: Graph, context: Context): Judged | undefined {
    const { facts, past, topology } = context;
    const service = topology.consumerOf(lag.group);
    if (service === undefined || facts.reports?.baselines.get(service.name)?.isOff !== false) return undefined;
    const slow = slowWorkOf(service, facts).filter(({ name }) => isAwaitedHandler(name));
    // The lag had grown for about a minute when its trend showed.
    const found = breakdownOf(
      service,
      slow,
      facts.reports.nowMs - past.agoMs(lag.sinceUnixMs) - SLOW_WINDOW.ms,
      context,
    );
    if (found === undefined) return undefined;
    const [time, rate] = [growthOf(found.load, meanMsOf), growthOf(found.load, rateOf)];
    const isSlower = slow.length > 0 || time >= Math.max(GROWN_TIMES, rate);
    const { n } = found.load.now;
    const hasMoreRecords = rate > 1 + ORDINARY_SHARE && exceedsCount(n, n / rate);
    const fault = hasMoreRecords ? 'traffic' : 'unknown';
    const symptom = graph.add(slowSince(service, found.sinceMs, context));
    graph.link(lag, [symptom], 'added-time');
    // Working off a backlog looks like more traffic, so the first verdict stays.
    const breakdown: Breakdown = isSlower ? found : { ...found, fault, wait: undefined, isBlocked: false };
    return { symptom, isOfLag: true, ...this.settled(lag.key, breakdown, context, { keptMs: Infinity }) };
  }

  /** Callers may give up before any route has been slow for long enough. Then all work must be drastically slow. */
  private ofSuddenLoad(known: readonly Judged[], graph: Graph, context: Context): Judged[] {
    const { reports } = context.facts;
    const timeouts = graph
      .unlinked('work')
      .filter(({ isMaterial, failures }) => isMaterial && failures.class === 'timeout');
    return [...new Set(timeouts.map(({ service }) => service))].flatMap((service) => {
      const baselines = reports?.baselines.get(service.name);
      if (!reports || !baselines || baselines.isOff || known.some(({ symptom }) => symptom.service === service))
        return [];
      // The work that a failure elsewhere has held up ends all at once when that is over.
      if (isAfterFailure(service, context) && context.past.heldUp.get(service.key)?.by !== service.key) return [];
      const found = breakdownOf(service, baselines.slow, reports.nowMs - SLOW_WINDOW.ms / 2, context);
      if (found === undefined || growthOf(found.load, meanMsOf) < DRASTIC.times) return [];
      return {
        symptom: graph.add(slowSince(service, found.sinceMs, context)),
        ...this.settled(service.key, found, context),
      };
    });
  }

  /** Links those whose time is spent in another service, or at a server that fails. Returns the others. */
  private follow(all: Judged[], graph: Graph, context: Context): Judged[] {
    const ends: Judged[] = [];
    for (const one of all) {
      const { symptom, callee, key, breakdown, alone, origin = alone } = one;
      const atStep = only('calls', graph.on(symptom.key)).find(
        (it) => it.target.key === breakdown.wait?.target.key && graph.from(it)[0]?.basis === 'shared-step',
      );
      let next: Symptom | undefined = atStep ?? only('dependency', graph.materialOn(key))[0];
      if (callee !== undefined) {
        const own = all.filter((it) => it.symptom.key === key && !it.isOfLag);
        next = own.find((it) => it.symptom.work?.name === callee.slow[0]?.name)?.symptom;
        if (next === undefined) {
          const derived = graph.add(slowSince(context.topology.service(callee.service.name), callee.sinceMs, context));
          all.push({ symptom: derived, origin, ...this.settled(key, callee, context, { origin }) });
          next = derived;
        }
      }
      if (next === undefined) ends.push(one);
      // Services that wait for each other show no cause.
      else if (graph.symptomsOf([symptom]).has(next))
        ends.push({ ...one, key: symptom.key, callee: undefined, breakdown: { ...breakdown, fault: 'unknown' } });
      else graph.link(symptom, [next], 'added-time', { breakdown, alone });
    }
    return ends;
  }
}

/** One cause for all that are slow in the same way under one key. Services that starve on one host share it. */
function blameAll(ends: readonly Judged[], graph: Graph, { past }: Context): void {
  const placed = [...Map.groupBy(ends, starvedHostOf)].flatMap(([key, own]) =>
    key === undefined || (!past.open.has(key) && own.every((one) => one.key === own[0]?.key))
      ? own
      : own.map((one) => ({ ...one, key })),
  );
  const wayOf = ({ key, breakdown }: Judged): string => (key.startsWith('dependency/') ? key : key + breakdown.fault);
  for (const own of Map.groupBy(placed, wayOf).values()) {
    const { key, rollout, others, breakdown } = own.reduce((a, b) =>
      b.breakdown.slow.length > a.breakdown.slow.length ? b : a,
    );
    // The same delay for several callers lies in the server.
    const isShared =
      key.startsWith('dependency/') && own.some((one) => one.breakdown.service.key !== breakdown.service.key);
    const cause: SlowCause = {
      kind: 'slow',
      key,
      symptoms: own.map(({ symptom }) => symptom),
      breakdown: isShared ? { ...breakdown, fault: 'target' } : breakdown,
      rollout,
      others,
      members: [...new Map(own.flatMap((one) => one.breakdown.members).map((one) => [one.nodeId, one])).values()],
      isOnlyLag:
        own.every((one) => one.isOfLag) &&
        breakdown.slow.length === 0 &&
        ['traffic', 'unknown'].includes(breakdown.fault),
    };
    graph.causes.push(cause);
    for (const one of own)
      graph.link(one.symptom, [cause], 'added-time', { breakdown: one.breakdown, alone: one.alone });
  }
}

/**
 * Callers give up on work that is only slow. Once a slowdown is open, what begins to fail later is its consequence,
 * except for a defect. If the process itself is overloaded, so are the calls that only it has to wait for.
 */
function claimFailures({ symptom, key, breakdown: { fault } }: Judged, graph: Graph, { past }: Context): void {
  const isOpen = past.slow.has(symptom.key);
  const isOverloaded = isOpen && OF_PROCESS.includes(fault);
  const isPlaced = isOpen || (key === symptom.key && fault !== 'connection');
  const follows = (one: Symptom): boolean => {
    if (fault === 'unknown' || !isPlaced) return false;
    if (one.kind === 'member') return isOverloaded && lossOf(one.member) === 'frozen';
    if (one.kind === 'client') return isOpen && one.failures?.class !== 'local';
    if (one.kind === 'work')
      return isOverloaded
        ? !isDefect(one.failures) && one.sinceUnixMs >= symptom.sinceUnixMs
        : isOpen
          ? hasWaited(one.failures)
          : one.failures.class === 'timeout';
    if (
      one.kind !== 'calls' ||
      !isOverloaded ||
      one.target.failing.some(({ from }) => from.service !== one.service.name)
    )
      return false;
    const failure = worstOf(one.calls);
    return (
      (failure === undefined || hasWaited(failure)) &&
      (one.target.service === null || graph.materialOn(one.target.key).length === 0)
    );
  };
  for (const one of graph.on(symptom.key))
    if (graph.isUnlinked(one) && follows(one)) graph.link(one, [symptom], 'consequence');
}
