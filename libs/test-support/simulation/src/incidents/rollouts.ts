/** A rolling update with cold starts, one sick member, bursts of errors and lost heartbeats. */
import { Reports } from '@muster/reports';
import { SeededRandom } from '../seeded-random.js';
import { Process } from './process.js';

const ROLLOUT_AT = 200;
const WATCHED_SECONDS = 240;
const FAILURE = { code: '500', error: 'Error: no' };
const ROUTES = ['POST /invoices', 'GET /a', 'GET /b', 'GET /c', 'GET /d'];

/**
 * `bugShare`: the share of the requests to one of five routes that the new version fails.
 * Returns the seconds from the start of the rollout to the blame; null if there is none.
 */
export function simulateRollout(seed: number, bugShare: number): number | null {
  const random = new SeededRandom(seed);
  const [size, stepSeconds, perSecond] = [2 + random.nextInt(5), 5 + random.nextInt(56), 3 + random.nextInt(28)];
  const [usualShare, coldSeconds, sickShare] = [
    random.between(0, 0.01),
    random.between(5, 30),
    random.between(0.05, 1),
  ];
  const sick = bugShare === 0 ? `new-${random.nextInt(size)}` : '';
  const processes = Array.from({ length: size }, (_, at) => new Process('billing', `old-${at}`, { version: '1' }));
  const reports = new Reports();
  for (let second = 0; second < ROLLOUT_AT + size * stepSeconds + WATCHED_SECONDS; second++) {
    const step = (second - ROLLOUT_AT) / stepSeconds;
    if (step in processes) processes[step] = new Process('billing', `new-${step}`, { version: '2' }, second);
    const burstShare = random.chance(0.01) ? 0.3 : 0;
    for (const process of processes) {
      const coldShare = Math.max(0, 0.5 * (1 - (second - process.startedSecond) / coldSeconds));
      const share = usualShare + burstShare + coldShare + (process.record.nodeId === sick ? sickShare : 0);
      for (let left = random.nextInt(2 * perSecond); left > 0; left--) {
        const at = random.nextInt(ROUTES.length);
        const isFailed = random.chance(share + (at === 0 && process.startedSecond > 0 ? bugShare : 0));
        process.answered(ROUTES[at]!, second, { ms: 1, failure: isFailed ? FAILURE : undefined });
      }
      if (!random.chance(0.1)) reports.takeBeat(process.beat(second), second * 1000);
    }
    if (reports.view(second * 1000).deploymentsOf('billing')?.rollout?.blame) return second - ROLLOUT_AT;
  }
  return null;
}
