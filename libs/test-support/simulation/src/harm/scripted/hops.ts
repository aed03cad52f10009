/** Plays scripts on a route or handler in the last hop of a generated system. */
import { createVisitors } from '../../member/clients.js';
import { Cluster } from '../cluster.js';
import { drawLoss, formatLoss, SHARES } from '../loss.js';
import { formatSystem, generateSystem } from '../system.js';
import type { DrawSetting } from './stage.js';

export const drawHops: DrawSetting = (seed, random) => {
  const drawn = generateSystem(seed, random);
  const system = { ...drawn, operations: drawn.operations.slice(0, 2), burstTimesMax: 1 };
  const [scripted, other] = [system.operations[0]!, system.operations[1]!];
  const loss = { ...drawLoss(random, system, ['failure', 'failure', 'refusal'], 1), names: [scripted.name] };
  const evidence = loss.evidence === 'release' ? undefined : loss.evidence;
  const fate = { ...loss, evidence };
  // Plain refusals of a part look like additional requests, and only the rate of the good work tells the two apart.
  const shareMin = loss.form === 'refusal' && evidence === undefined ? 1 : 0.16;
  return {
    lines: [formatSystem(system)[0]!, formatLoss(fate).replace(/^100%/, 'work')],
    shares: SHARES.filter((share) => share >= shareMin),
    start(second) {
      const cluster = new Cluster(system, second);
      return {
        leader: cluster.leader,
        serve: ({ client, isLost }, step) => cluster.serve(scripted, isLost ? fate : 200, 1, step, () => client),
        browse: (count, step) =>
          cluster.serve(other, 200, count, step, createVisitors('users', count / (step.until - step.from))),
        beat: (step) => cluster.sendHeartbeats(step),
        evaluate: (now) => cluster.evaluate(now),
      };
    },
  };
};
