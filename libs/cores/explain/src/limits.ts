/**
 * The limits of coordinators and gateways beyond which something goes unwatched. `muster doctor`, the metrics and the
 * problems all take their names and words from this table. To add a limit, add a row here, call `LimitLedger.refuse`
 * where it turns something away, and state its size in docs/reference/metrics.md.
 */
import { formatNames } from '@muster/wording';

export interface Limit {
  /** What the limit counts. It follows "no room for more". */
  readonly counts: string;
  /** What goes unwatched, as a clause. */
  readonly loss: string;
  /** What to do, as an imperative clause. */
  readonly remedy: string;
  /** If true, the limit loses whole members or services, so reaching it is a problem that is sent. */
  readonly isProblem?: true;
  /** If true, the limit refuses runs, which may be a day apart. One refusal then counts, and counts for a day. */
  readonly isRare?: true;
}

const SPLIT = 'split the services into several clusters';
const NAME_ROUTES = 'keep ids out of the names of routes, handlers and jobs';

export const LIMITS = {
  members: {
    counts: 'members',
    loss: 'new members cannot join, and are neither monitored nor routed to',
    remedy: `raise coordinator.membersMax, or ${SPLIT}`,
    isProblem: true,
  },
  lanes: {
    counts: 'direct connections',
    loss: 'further members cannot connect, so their crashes are detected late or not at all',
    remedy: "raise coordinator.lanesMax and the coordinator's limit of open files",
    isProblem: true,
  },
  'baseline-services': {
    counts: 'measured services',
    loss: 'further services are not measured at all, so their slowdowns go unnoticed',
    remedy: SPLIT,
    isProblem: true,
  },
  'baseline-processes': {
    counts: 'measured processes',
    loss: 'slowdowns and caught errors of further processes go unnoticed',
    remedy: SPLIT,
  },
  'baseline-series': {
    counts: 'measured routes and targets',
    loss: 'slowdowns of further ones go unnoticed',
    remedy: `${NAME_ROUTES}, or ${SPLIT}`,
  },
  'baseline-series-of-service': {
    counts: 'measured routes and targets of one service',
    loss: 'slowdowns of its least busy ones go unnoticed',
    remedy: NAME_ROUTES,
  },
  'baseline-histograms': {
    counts: 'histograms',
    loss: 'some processes do not count towards the durations of their routes',
    remedy: SPLIT,
  },
  'errors-of-service': {
    counts: 'routes and operations of one service with caught errors',
    loss: 'errors that further ones catch go unnoticed',
    remedy: NAME_ROUTES,
  },
  'jobs-of-service': {
    counts: 'scheduled jobs of one service',
    loss: 'missed runs of further jobs go unnoticed',
    remedy: 'keep ids out of the names of jobs, or spread the jobs over several services',
  },
  'programs-of-service': {
    counts: 'programs of one service that run as jobs',
    loss: 'failed and missed runs of further programs go unnoticed',
    remedy: 'keep ids out of the names of jobs, or spread the jobs over several services',
    isRare: true,
  },
  'topics-of-service': {
    counts: 'topics of one service',
    loss: 'dead letters and stopped flows of further topics go unnoticed',
    remedy: 'spread the topics over several services',
  },
  'workloads-of-service': {
    counts: 'workloads of one service',
    loss: 'a bad release of a further workload is not named, unless its version differs',
    remedy: 'give the workloads service names of their own',
  },
  groups: {
    counts: 'consumer groups',
    loss: 'partitions that no member of a further group holds go unnoticed',
    remedy: SPLIT,
  },
  'topics-of-group': {
    counts: 'topics of one consumer group',
    loss: 'partitions of further topics that no member holds go unnoticed',
    remedy: 'spread the topics over several groups',
  },
  backlogs: {
    counts: 'consumers that report a backlog',
    loss: 'some groups may fall behind unnoticed',
    remedy: `let Muster ask the brokers with groups.kafka, or ${SPLIT}`,
  },
  'lease-jobs': {
    counts: 'jobs under a lease',
    loss: 'further jobs are not handed over, and their failures go unnoticed',
    remedy: 'keep ids out of the names of leases',
  },
  'lease-scripts': {
    counts: 'scripts under a lease',
    loss: 'the failures of those that ran longest ago are forgotten',
    remedy: 'keep ids out of the names of leases',
    isRare: true,
  },
  checks: {
    counts: 'checks that run at once',
    loss: 'checks run late, so failures of checked members are detected late',
    remedy: 'give the checks shorter timeouts or longer intervals',
  },
  problems: {
    counts: 'open problems',
    loss: 'further problems are only counted',
    remedy: 'repair the open ones, which `muster problems` lists',
  },
  'gateway-members': {
    counts: 'members',
    loss: 'new members cannot join, and are neither monitored nor routed to',
    remedy: `use coordinators, or ${SPLIT}`,
  },
  'gateway-lanes': {
    counts: 'direct connections',
    loss: 'further members cannot connect, so their crashes are detected late or not at all',
    remedy: `use coordinators, or ${SPLIT}`,
  },
} as const satisfies Record<string, Limit>;

export type LimitName = keyof typeof LIMITS;

/** Returns undefined for a limit that only a newer release knows. */
export const findLimit = (name: string): Limit | undefined =>
  Object.hasOwn(LIMITS, name) ? LIMITS[name as LimitName] : undefined;

/** Says what a limit loses, and in which services. The result is a clause. */
export const formatLoss = ({ loss }: Limit, services: readonly string[]): string =>
  services.length === 0 ? loss : `${loss} (seen in ${formatNames(services)})`;
