/** The order of states, worst first. */
import type { ConsumptionState } from '@muster/contracts';

export const RANK: Readonly<Record<ConsumptionState, number>> = {
  stuck: 0,
  overtaken: 1,
  'falling-behind': 2,
  'going-back': 3,
  unowned: 4,
  paused: 5,
  'catching-up': 6,
  flowing: 7,
  idle: 8,
  unknown: 9,
};

/** Standstills that are listed for one group. */
export const REASONS_MAX = 20;
