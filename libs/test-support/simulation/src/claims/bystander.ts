/** A harmless release, restart or scan does not change who is blamed for a fault, and draws no advice to roll back. */
import type { Problem } from '@muster/contracts';
import type { SeededRandom } from '../seeded-random.js';
import {
  advisesRollback,
  drawBystander,
  findInnocentRollback,
  formatDistinct,
  formatEvent,
  formatProblem,
  type Outcome,
  playEvents,
} from './case.js';
import { Witness } from './witness.js';
import type { CreateWorld } from './worlds.js';

const listSent = ({ messages }: Witness): Problem[] =>
  messages.flatMap(({ notifications }) => notifications.map(({ problem }) => problem));

const namesRelease = ({ title, reason }: Problem): boolean => /on the new |[Ii]ts rollout/.test(`${title} ${reason}`);

export function checkBystander(seed: number, createWorld: CreateWorld, random: SeededRandom): Outcome {
  const leader = new Witness();
  const world = createWorld(seed, leader);
  const bystander = drawBystander(world, random);
  const seconds = playEvents(world, [bystander]);
  const sent = listSent(leader);
  const isRight = ({ key, cause }: Problem): boolean =>
    world.rightKeys.includes(key) && (cause?.kind !== 'version' || world.guilty !== undefined);

  // The play without the bystander is needed only to excuse a blame that is wrong or missing.
  const violations = findInnocentRollback(leader.shown, world);
  const blamingOthers = sent.filter((problem) => !isRight(problem) && problem.cause?.kind !== 'unknown');
  const plain = new Witness();
  if (blamingOthers.length > 0 || !sent.some(isRight)) {
    playEvents(createWorld(seed, plain), [{ ...bystander, happen: () => undefined }]);
    const isBlamedAnyway = ({ key, cause }: Problem): boolean =>
      cause?.kind !== 'version' && plain.shown.some((problem) => problem.key === key);
    const changed = blamingOthers.find((problem) => !isBlamedAnyway(problem));
    const lost = sent.some(({ key }) => world.rightKeys.includes(key)) ? undefined : listSent(plain).find(isRight);
    if (changed) violations.push(`another party is blamed: ${formatProblem(changed)}`);
    else if (lost) violations.push(`the blame is not sent: ${formatProblem(lost)}`);
  }
  const isRolledBack = sent.some(advisesRollback);
  return {
    kind: world.kind,
    violations: violations.map((text) => `with ${formatEvent(bystander)}, ${text}`),
    counted: [
      ...(world.guilty ? ['bad releases'] : []),
      ...(world.guilty && isRolledBack ? ['bad releases with a rollback'] : []),
      ...(!isRolledBack && sent.some(namesRelease) ? [`${world.guilty ? 'bad' : 'harmless'} releases only named`] : []),
    ],
    seconds,
    trace: () => [
      ...world.description,
      `With ${formatEvent(bystander)}:`,
      ...formatDistinct(leader.shown),
      ...(plain.shown.length > 0 ? ['Without it:', ...formatDistinct(plain.shown)] : []),
    ],
  };
}
