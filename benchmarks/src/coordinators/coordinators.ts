/**
 * Injects faults into three coordinator processes while clients write and read. Measures the longest time without
 * a completed write, stale reads, lost acknowledged writes, and false DOWN verdicts.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { clusterStatusSchema, type ErrorBody } from '@muster/contracts';
import { CoordinatorGroup, furnish, membersOf, ActionHistory, type Seat, until } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { printLine, printProgress } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { follower, type Harm, HARMS } from './harms.js';
import { Judge } from './judge.js';

export interface CoordinatorsOptions {
  readonly trials: number;
  /** Keys of `HARM_KEYS`; empty: all. */
  readonly only: readonly string[];
  /** True inside a private network namespace. */
  readonly isApart: boolean;
}

/** Restarted coordinators serve at once, and the injected faults do not get them damped. */
const SETTINGS = { MUSTER_STABILISATION_PERIOD_MS: '0', MUSTER_FLAP_SUPPRESS: '100' };
const COUNT = 3;
const CLIENTS = 6;
const INTERVAL_MS = 10;
/** Longer than any fault, so that the late replies of a paused coordinator are checked for staleness. */
const ANSWER_MS_MAX = 9000;
const LEADER_MS_MAX = 15_000;
const HEALTHY_MS_MAX = 60_000;
/** Gaps between writes are measured for at least this long after a fault begins. */
const SETTLE_MS = 700;

interface Drill {
  readonly group: CoordinatorGroup;
  readonly history: ActionHistory;
  readonly judge: Judge;
  readonly trials: number;
}

interface Trials {
  /** Per trial, the longest time without a completed write since the fault began. */
  readonly gapsMs: readonly number[];
  /** Number of false DOWN verdicts. */
  readonly wrong: number;
}

export async function coordinators({ trials, only, isApart }: CoordinatorsOptions): Promise<BenchReport> {
  if (isApart) furnish();
  const conditions = machineConditions();
  const harms = HARMS.filter(
    ({ key, needsLinks }) => (only.length === 0 || only.includes(key)) && (isApart || !needsLinks),
  );
  printLine(`coordinators: ${COUNT} of them form a group`);
  const group = await CoordinatorGroup.start({ count: COUNT, isApart, env: SETTINGS });
  try {
    await until('all coordinators to be HEALTHY members', HEALTHY_MS_MAX, () => allHealthy(group));
    const keys = await membersOf(group.urls[0] ?? '');
    const history = new ActionHistory({
      urls: () => group.urls,
      keys,
      clients: CLIENTS,
      intervalMs: INTERVAL_MS,
      timeoutMs: ANSWER_MS_MAX,
    });
    const judge = new Judge();
    const results: BenchResult[] = [];
    let wrong = 0;
    for (const harm of harms) {
      if (judge.isBroken) break;
      const found = await tried({ group, history, judge, trials }, harm);
      wrong += found.wrong;
      results.push({
        case: harm.title,
        metric: 'longest time without an order carried out',
        unit: 'ms',
        ...spread(found.gapsMs),
      });
    }
    judge.take(await history.stop(() => leaderUrl(group)));
    return {
      bench: 'coordinators',
      conditions: {
        ...conditions,
        coordinators: COUNT,
        'clients at once': CLIENTS,
        network: isApart ? 'one namespace each' : 'loopback',
        bus: 'embedded',
      },
      results: [...results, ...totals(history, judge, wrong)],
    };
  } finally {
    await group.stop();
  }
}

/** Totals over all faults. `wrong` counts false DOWN verdicts. */
function totals(history: ActionHistory, judge: Judge, wrong: number): readonly BenchResult[] {
  const counted = (about: string, metric: string, unit: string, value: number): BenchResult => ({
    case: about,
    metric,
    unit,
    n: 1,
    value,
  });
  return [
    {
      case: 'one order',
      metric: 'from request to answer, harms included',
      unit: 'ms',
      ...spread(history.done.map(({ tookMs }) => tookMs)),
    },
    counted('history', 'orders and linearizable reads answered', 'operations', judge.operations),
    counted('history', 'violations of linearizability', 'violations', judge.isBroken ? 1 : 0),
    counted('history', 'orders that the log knows otherwise than was told', 'orders', judge.contradictions),
    counted('members', 'declared DOWN, but not harmed', 'verdicts', wrong),
  ];
}

/** Ends early after a linearizability violation. */
async function tried({ group, history, judge, trials }: Drill, harm: Harm): Promise<Trials> {
  const gapsMs: number[] = [];
  let wrong = 0;
  for (let trial = 1; trial <= trials && !judge.isBroken; trial++) {
    const leader = await group.leader(LEADER_MS_MAX);
    const since = await newestIndex(leader);
    await pause(Math.random() * 200);
    const sinceMs = performance.now();
    await harm.run(group, leader);
    const next = await group.leader(LEADER_MS_MAX);
    const healedMs = performance.now();
    await until(`an order to be carried out after: ${harm.title}`, LEADER_MS_MAX, () =>
      Promise.resolve((history.done.at(-1)?.atMs ?? 0) > healedMs ? true : undefined),
    );
    gapsMs.push(
      longestGapMs(
        history.done.map(({ atMs }) => atMs),
        sinceMs,
        Math.max(healedMs, sinceMs + SETTLE_MS),
      ),
    );
    wrong += await downsOfOthers(next, since, excusedBy(harm, group, leader));
    printProgress(`coordinators: ${harm.title}, ${trial} of ${trials} trials`);
    await until('all coordinators to be HEALTHY members', HEALTHY_MS_MAX, () => allHealthy(group));
    judge.take(await history.cut(() => leaderUrl(group)));
  }
  return { gapsMs, wrong };
}

async function leaderUrl(group: CoordinatorGroup): Promise<string> {
  return (await group.leader(LEADER_MS_MAX)).url;
}

function longestGapMs(times: readonly number[], fromMs: number, toMs: number): number {
  const within = times.filter((atMs) => atMs >= fromMs && atMs <= toMs).toSorted((a, b) => a - b);
  let longest = 0;
  let before = fromMs;
  for (const atMs of [...within, toMs]) {
    longest = Math.max(longest, atMs - before);
    before = atMs;
  }
  return longest;
}

async function allHealthy(group: CoordinatorGroup): Promise<true | undefined> {
  const answers = await Promise.all(
    group.urls.map(async (url) =>
      clusterStatusSchema.parse(
        await (await fetch(`${url}/cluster/status`, { signal: AbortSignal.timeout(1000) })).json(),
      ),
    ),
  );
  return answers.every(({ healthyNodes, hasQuorum }) => hasQuorum && healthyNodes >= group.seats.length)
    ? true
    : undefined;
}

async function newestIndex(seat: Seat): Promise<number> {
  return (await seat.raft()).appliedIndex;
}

/** Counts DOWN events after index `since`, except those about `excused`. */
async function downsOfOthers(seat: Seat, since: number, excused: Seat | null): Promise<number> {
  const answer = await fetch(`${seat.url}/cluster/events?format=json&limit=1000&since=${since}`);
  const page = (await answer.json()) as
    | { readonly events: readonly { readonly type: string; readonly subject: string }[] }
    | ErrorBody;
  if (!('events' in page)) throw new Error(`${seat.nodeId} tells no events: ${page.message}`);
  return page.events.filter(({ type, subject }) => type.includes('.down.') && subject !== excused?.nodeId).length;
}

function excusedBy({ mayFall }: Harm, group: CoordinatorGroup, leader: Seat): Seat | null {
  switch (mayFall) {
    case 'leader':
      return leader;
    case 'follower':
      return follower(group, leader);
    case 'nobody':
      return null;
  }
}
