/** What the users of one service, group or job suffer from its symptoms in an incident. */
import {
  addressIn,
  type Calls,
  CLEAR_SHARE,
  countAbove,
  FAILURES_MIN,
  HANDFUL,
  isBroker,
  isConnections,
  isHandler,
  isInTotals,
  isJob,
  ORDINARY_SHARE,
  productOf,
  sumOf,
  USELESS_MS,
  WINDOW_MS,
} from '@muster/reports';
import { type Facts, freshReportOf, nameIn, type Watched } from '../input/facts.js';
import { meanMsOf } from '../links/added-time.js';
import { isBatch } from '../links/slow-verdict.js';
import { failedOf, requestsOf } from '../symptoms/of-work.js';
import {
  ANY_ROUTE,
  type CallsSymptom,
  only,
  type RejectedSymptom,
  type RiseSymptom,
  type SlowSymptom,
  type Symptom,
  type WorkSymptom,
} from '../symptoms/symptom.js';
import { isPeer, isServing } from '../topology/members.js';
import { COORDINATOR, type Context, type Service } from '../topology/topology.js';

/** The worst first. */
export const HARMS = [
  /** Muster itself cannot work. */
  'blind',
  'no-member',
  /** A material share of a service's requests, or most of one route, fails. */
  'requests-fail',
  'route-fails',
  /** Redirects or refusals have replaced the successes. */
  'requests-rejected',
  'no-traffic',
  'work-hangs',
  'too-slow',
  'messages-lost',
  'consumers-stopped',
  'job-undone',
  'below-minimum',
  /** Something that usually does harm has failed, and no work is observed that could tell. */
  'unobserved',
  'some-fail',
  /** One small entry gets no requests. It may have been retired. */
  'less-traffic',
  'lag',
  'slow',
  /** Members are lost or unwell, and the others serve. */
  'reserve-lost',
  /** Muster itself sees less. */
  'less-seen',
  'none',
] as const;

export interface Harm {
  readonly kind: (typeof HARMS)[number];
  /** Of those who suffer. */
  readonly key: string;
  readonly route?: string;
  /** Of all requests of the service, where enough have failed to tell. */
  readonly failedShare?: number;
}

export const worstHarmOf = (all: readonly Harm[], key: string): Harm =>
  all.reduce((a, b) => (HARMS.indexOf(b.kind) < HARMS.indexOf(a.kind) ? b : a), { kind: 'none', key });

/** `symptoms`: those that have this key. */
export function harmOf(key: string, symptoms: readonly Symptom[], context: Context): Harm {
  const { facts, topology } = context;
  const service = topology.serviceAt(key);
  const work = only('work', symptoms);
  const failedShare =
    service &&
    (failedShareOf(
      service,
      work.filter(({ isOnTop }) => !isOnTop),
      context,
    ) ??
      risenShareOf(only('rise', symptoms), facts));
  const all = [
    ...symptoms.map((one) => ({ kind: kindOf(one, facts), ...(one.kind === 'rejected' && { route: one.route }) })),
    ...Array.from(
      Map.groupBy(work, ({ route }) => route),
      ([route, own]) => ({ kind: harmOfRoute(own), route }),
    ),
    ...((failedShare ?? 0) >= ORDINARY_SHARE ? [{ kind: 'requests-fail' } as const] : []),
  ];
  return {
    ...worstHarmOf(
      all.map((one) => ({ ...one, key })),
      key,
    ),
    ...(failedShare && { failedShare }),
  };
}

/** Agents and coordinators count in different windows, so each ratio is of one of them. */
function failedShareOf(
  { key, name, expected }: Service,
  work: readonly WorkSymptom[],
  { facts, past }: Context,
): number | undefined {
  const sum = (all: readonly Pick<WorkSymptom, 'route' | 'failures'>[]): number =>
    sumOf(all, ({ route, failures }) => (isInTotals(route) ? failures.failed : 0));
  const own = sum(work);
  const { count, failed } = own === 0 ? { count: 0, failed: 0 } : requestsOf(expected, facts);
  if (Math.min(own, failed) < HANDFUL) return undefined;
  const all = sum(expected.flatMap((one) => freshReportOf(one, facts)?.routes ?? []));
  // The longer window still holds the end of an outage, and that is not the doing of the service's own errors.
  const isBesideOutage = past.harmed.has(key) && work.every(({ failures }) => failures.via === '');
  // A steady share near the limit of harm crosses it in every other window, so the longer measurement counts.
  const share = facts.reports?.baselines.get(name)?.outcomes.all.failures.estimateShare({ count, failed });
  const ownPart = own / Math.max(own, all, isBesideOutage ? failed : 0);
  return Math.round(100 * (share ?? failed / count) * ownPart) / 100;
}

/** For failures that are too close to the usual to show in a window. */
function risenShareOf([first]: readonly RiseSymptom[], { reports }: Facts): number | undefined {
  if (first === undefined || !isInTotals(first.route)) return undefined;
  const failures = reports?.baselines.get(first.service.name)?.outcomes.all.failures;
  const rise = failures?.rise;
  const share = rise?.isLasting ? rise.steadyShare : failures?.ongoing && failures.estimateShare();
  return share === undefined ? undefined : Math.round(100 * share) / 100;
}

function harmOfRoute(own: readonly WorkSymptom[]): Harm['kind'] {
  const { route = '', total = 0, isOnTop } = own[0] ?? {};
  if (isOnTop) return 'some-fail';
  if (isHandler(route) && own.some(({ isStuck }) => isStuck)) return 'consumers-stopped';
  // The streak of a scheduled job grows for days.
  const failed = isJob(route) ? sumOf(own, ({ failures }) => failures.failed) : failedOf(own);
  return failed >= HANDFUL && failed > total / 2 ? 'route-fails' : 'some-fail';
}

function kindOf(symptom: Symptom, facts: Facts): Harm['kind'] {
  switch (symptom.kind) {
    case 'bus':
      return 'blind';
    case 'kafka':
    case 'backlog':
      return 'less-seen';
    case 'job':
      return 'hasFitCandidate' in symptom.job && !symptom.job.hasFitCandidate ? 'job-undone' : 'some-fail';
    case 'group':
      return (
        {
          stuck: 'consumers-stopped',
          unowned: 'consumers-stopped',
          overtaken: 'messages-lost',
          lags: 'lag',
          unfed: 'none',
        } as const
      )[symptom.condition];
    case 'unconsumed':
    case 'handler':
      return 'consumers-stopped';
    case 'calls':
      return harmOfCalls(symptom, facts);
    case 'client':
      return symptom.overdue >= HANDFUL ? 'work-hangs' : 'none';
    case 'slow':
      return harmOfSlowWork(symptom, facts);
    case 'rejected':
      return harmOfRejection(symptom);
    case 'absent':
      return !symptom.isMaterial ? 'none' : symptom.share >= CLEAR_SHARE ? 'no-traffic' : 'less-traffic';
    case 'rise':
    case 'version':
      return 'some-fail';
    case 'limit':
      return 'reserve-lost';
    case 'member':
      return (
        (!['back', 'suspect'].includes(symptom.condition) && harmOfLoss(symptom.service, symptom.member)) ||
        'reserve-lost'
      );
    case 'crash':
    case 'shortage':
      return (symptom.isMaterial && harmOfLoss(symptom.service)) || 'reserve-lost';
    case 'work':
      return symptom.isMarked && symptom.member.failing?.isTotal && harmOfLoss(symptom.service)
        ? 'route-fails'
        : 'none';
    case 'external':
    case 'dependency':
      return 'none';
  }
}

/** `lost`: a member that does not serve. No worker stands in for a server, and no server for a worker. */
export function harmOfLoss({ name, expected, needed }: Service, lost?: Watched): Harm['kind'] | undefined {
  if (!expected.some((one) => isServing(one) && (lost === undefined || isPeer(one, [lost])))) return 'no-member';
  // The coordinators' minimum is the number of their voters, and a leader that finds problems has a majority.
  return needed !== null && name !== COORDINATOR ? 'below-minimum' : undefined;
}

/** The few requests of one open tab are refused when its session ends. A route that has moved for good still serves. */
function harmOfRejection({ route, status, rejection: { expected, sinceMs } }: RejectedSymptom): Harm['kind'] {
  const hasMoved = route !== ANY_ROUTE && (status === 301 || status === 308);
  return hasMoved || expected / sinceMs < FAILURES_MIN / WINDOW_MS ? 'some-fail' : 'requests-rejected';
}

function harmOfCalls({ target, calls, isFailing, isBlocking }: CallsSymptom, facts: Facts): Harm['kind'] {
  if (isBlocking) return 'consumers-stopped';
  if (isFailing && target.service === null && isBroker(productOf({ scheme: target.scheme, place: nameIn(target.key) })))
    return calls.every(isConnections) ? 'consumers-stopped' : 'messages-lost';
  if (isFailing && calls.some((one) => isOnlyQueue(one, facts))) return 'consumers-stopped';
  const isAwaited = ({ from, to, queued }: Calls): boolean =>
    Boolean(queued) || freshReportOf(from, facts)?.waiting.some(({ via = to }) => via === to) === true;
  const hanging = calls.filter((one) => one.overdue && !one.isBackground && isAwaited(one));
  return sumOf(hanging, ({ overdue }) => overdue) >= HANDFUL ? 'work-hangs' : 'none';
}

/** Redis is a cache or a queue. A member that consumes messages, and has no other place to take them from, shows which. */
function isOnlyQueue({ from, to }: Calls, facts: Facts): boolean {
  const { subscriptions = '', calls = [] } = freshReportOf(from, facts) ?? {};
  if (subscriptions === '' || !to.startsWith('redis:')) return false;
  const products = calls.map((one) => productOf(addressIn(one.to) ?? { scheme: '', place: '' }));
  return products.filter((one) => one === 'Redis' || isBroker(one)).length === 1;
}

function harmOfSlowWork({ service, work }: SlowSymptom, { reports }: Facts): Harm['kind'] {
  // Its users expect work that has always taken long.
  if (work === undefined || isBatch(work) || meanMsOf(work.usual) >= USELESS_MS) return 'slow';
  const useless = countAbove(work.now, USELESS_MS);
  const load = reports?.baselines.get(service.name)?.load.since(work.sinceMs);
  const share = load?.n ? useless / work.now.spanMs / (load.n / load.spanMs) : 0;
  return useless >= HANDFUL && (useless > work.now.n / 2 || share >= ORDINARY_SHARE) ? 'too-slow' : 'slow';
}
