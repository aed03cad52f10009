/**
 * Up to ten times as many healthy routes, services or members hide no loss of a busy series. The added routes are
 * called first. Added members share the same traffic and the same loss, so each of them sees less of both.
 */
import type { SeededRandom } from '../../seeded-random.js';
import { computeReportSeconds, findDueAt, LATER_SECONDS } from '../allowances.js';
import { formatLoss } from '../loss.js';
import { isSent, Play } from '../play.js';
import { drawMagnitude, generateOperation, pick, type System } from '../system.js';
import { drawBusyLoss, formatTime, loseUntilSent, type Property } from './property.js';

type Dilute = (system: System, times: number, random: SeededRandom) => System;

const DILUTIONS: Readonly<Record<string, Dilute>> = {
  routes(system, times, random) {
    const added = Array.from({ length: (times - 1) * system.operations.length }, (_, at) =>
      generateOperation(random, `more${at}`, drawMagnitude(random, 0.1, 10)),
    );
    return { ...system, operations: [...added, ...system.operations] };
  },
  services: (system, times) => ({ ...system, bystanderCount: (times - 1) * system.hops.length }),
  members: (system, times) => ({
    ...system,
    hops: system.hops.map((hop) =>
      hop === system.hops.at(-1) ? { ...hop, memberCount: times * hop.memberCount } : hop,
    ),
  }),
};

export const checkDilution: Property = (seed, random) => {
  const { system, loss } = drawBusyLoss(seed, random);
  const plain = new Play(system);
  loseUntilSent(plain, loss);
  if (!isSent(plain)) return { plays: [plain], isApplied: false };

  const [[what, dilute], times] = [pick(random, Object.entries(DILUTIONS)), pick(random, [2, 4, 10])];
  const diluted = new Play(dilute(system, times, random));
  const plays = [plain, diluted];
  // The plain loss may have been sent by luck before it was proven, so the diluted one is judged only once it is due.
  loseUntilSent(diluted, loss);
  const laterSeconds = Math.max(LATER_SECONDS, computeReportSeconds(diluted.system, loss));
  const dueAt = Math.max(plain.now + laterSeconds, findDueAt(diluted, loss));
  if (dueAt === Infinity) return { plays, isApplied: isSent(diluted) };
  const violation = `${formatLoss(loss)} is sent ${formatTime(plain.now)}, but not by ${Math.round(dueAt)} s with ${times} times the ${what}`;
  return { plays, isApplied: true, violation: isSent(diluted.runUntil(dueAt, isSent)) ? undefined : violation };
};
