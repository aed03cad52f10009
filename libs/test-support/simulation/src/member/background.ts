/** Draws what any public service gets beside its main work: visits to routes that are mostly idle, and scanners. */
import type { SeededRandom } from '../seeded-random.js';
import type { Period } from '../week/calendar.js';
import { type Clients, computeVisitedMean, createVisitors, IDLE_PER_SECOND, STRAYS } from './clients.js';
import { UNROUTED, type Work } from './work.js';

export interface Requests {
  readonly work: Work;
  readonly count: number;
  readonly clients: Clients;
}

const OWN_MS = 5;
const SOURCES = [
  { name: 'GET /help', answer: 200, perSecond: IDLE_PER_SECOND, share: 1 },
  { name: 'GET /terms', answer: 200, perSecond: IDLE_PER_SECOND, share: 1 },
  { name: UNROUTED, answer: 404, perSecond: STRAYS.perSecond, share: 1 - STRAYS.redirectedShare },
  { name: UNROUTED, answer: 301, perSecond: STRAYS.perSecond, share: STRAYS.redirectedShare },
];

export const drawBackground = (seed: number, step: Period, random: SeededRandom): Requests[] =>
  SOURCES.flatMap(({ name, answer, perSecond, share }) => {
    const mean = share * computeVisitedMean(`${seed} ${name}`, perSecond, step);
    if (mean === 0) return [];
    const clients = createVisitors(name, perSecond);
    return { work: { name, answer, ms: OWN_MS }, count: random.poisson(mean), clients };
  });
