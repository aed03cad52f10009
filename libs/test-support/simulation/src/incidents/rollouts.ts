/** A rolling update with cold starts, one sick member, bursts of errors and lost heartbeats. */
import type { Problem } from '@muster/contracts';
import { Reports } from '@muster/reports';
import { createVisitors } from '../member/clients.js';
import type { Member } from '../member/member.js';
import type { Failure } from '../member/work.js';
import { SeededRandom } from '../seeded-random.js';
import { startMember } from './fleet.js';
import { Leader } from './leader.js';

const ROLLOUT_AT = 200;
const WATCHED_SECONDS = 240;
const FAILURE = { class: 'other', code: '500', error: 'Error: no' } as const;
const ROUTES = ['POST /invoices', 'GET /a', 'GET /b', 'GET /c', 'GET /d'];
const VISITORS = createVisitors('users', 30);

function answer(
  member: Member,
  route: number,
  second: number,
  failure: Failure | undefined,
  random: SeededRandom,
): void {
  member.finish({ name: ROUTES[route]!, answer: failure ?? 200, ms: 1 }, second, VISITORS(random, second));
}

/**
 * `bugShare`: the share of the requests to one of five routes that the new version fails.
 * Returns the seconds from the start of the rollout to the blame; null if there is none.
 */
export function simulateRollout(seed: number, bugShare: number): number | null {
  const random = new SeededRandom(seed);
  const ofClients = random.fork('clients');
  const [size, stepSeconds, perSecond] = [2 + random.nextInt(5), 5 + random.nextInt(56), 3 + random.nextInt(28)];
  const [usualShare, coldSeconds, sickShare] = [
    random.between(0, 0.01),
    random.between(5, 30),
    random.between(0.05, 1),
  ];
  const sick = bugShare === 0 ? `new-${random.nextInt(size)}` : '';
  const processes = Array.from({ length: size }, (_, at) => startMember('billing', `old-${at}`, { version: '1' }));
  const reports = new Reports();
  for (let second = 0; second < ROLLOUT_AT + size * stepSeconds + WATCHED_SECONDS; second++) {
    const step = (second - ROLLOUT_AT) / stepSeconds;
    if (step in processes) processes[step] = startMember('billing', `new-${step}`, { version: '2' }, second);
    const burstShare = random.chance(0.01) ? 0.3 : 0;
    for (const process of processes) {
      const coldShare = Math.max(0, 0.5 * (1 - (second - process.startedAt) / coldSeconds));
      const share = usualShare + burstShare + coldShare + (process.record.nodeId === sick ? sickShare : 0);
      for (let left = random.nextInt(2 * perSecond); left > 0; left--) {
        const at = random.nextInt(ROUTES.length);
        const isFailed = random.chance(share + (at === 0 && process.startedAt > 0 ? bugShare : 0));
        answer(process, at, second, isFailed ? FAILURE : undefined, ofClients);
      }
      const beat = process.beat({ from: second - 1, until: second });
      if (!random.chance(0.1)) reports.takeBeat(beat, second * 1000);
    }
    if (reports.view(second * 1000).findDeployments('billing')?.rollout?.blame) return second - ROLLOUT_AT;
  }
  return null;
}

const BUG = { class: 'bug', code: '500', error: 'TypeError: no rate' } as const;

/** Members of a new version join two old ones, and fail these shares of their requests. Returns what is told first. */
export function firstMessageOfRollout(seed: number, bugShares: readonly number[]): Problem | undefined {
  const random = new SeededRandom(seed);
  const ofClients = random.fork('clients');
  const [perSecond, routeCount, usualShare] = [3 + random.nextInt(28), 1 + random.nextInt(3), random.between(0, 0.005)];
  const processes = [0, 1].map((at) => startMember('billing', `old-${at}`, { version: '1' }));
  const shares = [0, 0, ...bugShares];
  const step = (): void => {
    fleet.second += 1;
    for (const [at, process] of processes.entries())
      for (let left = random.nextInt(2 * perSecond); left > 0; left--) {
        const route = random.nextInt(routeCount);
        const isBug = route === 0 && random.chance(routeCount * shares[at]!);
        const failure = isBug ? BUG : random.chance(usualShare) ? FAILURE : undefined;
        answer(process, route, fleet.second, failure, ofClients);
      }
  };
  const fleet = { random, step, second: 0, services: [{ agent: 'new' as const, processes }] };
  const leader = new Leader(fleet);
  leader.run(30);
  processes.push(...bugShares.map((_, at) => startMember('billing', `new-${at}`, { version: '2' }, fleet.second)));
  while (leader.messages.length === 0 && fleet.second < WATCHED_SECONDS) leader.run(1);
  return leader.messages[0]?.notifications[0]?.problem;
}

/** The 50 requests a second that four members share, and the part of them that a bad version fails. */
const PARTIAL = { perSecond: 50, bugShare: 0.08, watchedSeconds: 120 };

/**
 * A new version replaces two of four members, up to 15 s apart, and fails a random 8% of its requests from
 * `faultAfterSeconds` on. Returns the seconds from its first failure until a title names it; Infinity if none does.
 * If the failures are `evenly` spread, no member is marked for a cluster of them, so only the test of versions can tell.
 */
export function measureNamingSeconds(
  seed: number,
  faultAfterSeconds: number,
  spread: 'random' | 'evenly' = 'random',
): number {
  const random = new SeededRandom(seed);
  const ofClients = random.fork('clients');
  const [routeCount, usualShare, gapSeconds] = [1 + random.nextInt(5), random.between(0, 0.005), random.nextInt(16)];
  const processes = [0, 1, 2, 3].map((at) => startMember('billing', `old-${at}`, { version: '1' }));
  const rolloutAt = 30;
  let firstFailureAt = Infinity;
  const dueFailures = processes.map(() => 0);
  const step = (): void => {
    const second = (fleet.second += 1);
    for (const at of [0, 1])
      if (second === rolloutAt + at * gapSeconds)
        processes[at] = startMember('billing', `new-${at}`, { version: '2' }, second);
    for (let left = random.poisson(PARTIAL.perSecond); left > 0; left--) {
      const at = random.nextInt(processes.length);
      const process = processes[at]!;
      const isFaulty = process.startedAt > 0 && second >= rolloutAt + faultAfterSeconds;
      if (isFaulty) dueFailures[at]! += PARTIAL.bugShare;
      const isBug = isFaulty && (spread === 'evenly' ? dueFailures[at]! >= 1 : random.chance(PARTIAL.bugShare));
      if (isBug) dueFailures[at]! -= 1;
      if (isBug) firstFailureAt = Math.min(firstFailureAt, second);
      // The new failures have no error of their own, so that only their share can show the version.
      const failure = isBug || random.chance(usualShare) ? FAILURE : undefined;
      answer(process, random.nextInt(routeCount), second, failure, ofClients);
    }
  };
  const fleet = { random, step, second: 0, services: [{ agent: 'new' as const, processes }] };
  const leader = new Leader(fleet);
  const isNamed = (): boolean =>
    leader.messages.some(({ notifications }) =>
      notifications.some(({ problem }) => problem.title.includes('version 2')),
    );
  while (!isNamed() && fleet.second < rolloutAt + faultAfterSeconds + PARTIAL.watchedSeconds) leader.run(1);
  return isNamed() && fleet.second >= firstFailureAt ? fleet.second - firstFailureAt : Infinity;
}
