/** What is wrong with a degraded member: the worst of its readings. */
import type { MemberStatusView, Symptom, WorstTerm } from '@muster/contracts';
import { isConsumerCheck, stuckFaultOf, type Weakness } from '@muster/wording';

export interface Readings extends Partial<
  Pick<MemberStatusView, 'healthScore' | 'healthTerms' | 'healthGate' | 'vitals'>
> {
  /** The precomputed `worstTerm`, from a stream that omits the readings. */
  readonly worst?: WorstTerm | null | undefined;
}
type Term = Exclude<Symptom['kind'], 'check'>;

const TERMS: readonly Term[] = [
  'cpu',
  'hostCpu',
  'memory',
  'errors',
  'eventLoop',
  'moving',
  'heartbeat',
  'served',
  'speed',
];

/** From this score on, a member is healthy and lost points are noise. See `ScoreConfig.healthyFrom`. */
export const WELL_FROM = 80;
/** Smaller losses are ignored. Share of the score. */
const COST_MIN = 0.005;

/**
 * The term that lowers a member's score most; for `checks`, also the first failing check. Null if the score is good or
 * no problem is known.
 */
export function worstTerm({ healthScore = 0, healthTerms = [], healthGate, vitals }: Readings): WorstTerm | null {
  if (healthScore >= WELL_FROM) return null;
  const check = vitals?.checks.find(({ ok }) => !ok)?.name;
  if (healthTerms.length === 0) return check === undefined ? null : { term: 'checks', check };
  const costOf = (name: string): number => (healthGate?.by === name ? 1 - healthGate.factor : 0);
  const costs = healthTerms.map(({ name, value, weight }) => ({
    term: name,
    cost: weight * (1 - value) + costOf(name),
  }));
  // `moving` is only a gate; among the terms, a stalled loop shows in `eventLoop`.
  costs.push({ term: 'moving', cost: costOf('moving') });
  const worst = costs.reduce((most, one) => (one.cost > most.cost ? one : most), { term: '', cost: COST_MIN });
  if (worst.term === '') return null;
  // A busy process makes its host busy too, so the host is named only if the member itself does little.
  if (worst.term === 'cpu' && (vitals?.cpuProcess ?? 1) < (vitals?.cpuHost ?? 0) / 4) return { term: 'hostCpu' };
  return worst.term === 'checks' && check !== undefined ? { term: 'checks', check } : { term: worst.term };
}

/** The reading that costs the member most of its score; null when nothing is known to be wrong. */
export function worstSymptom(readings: Readings): Symptom | null {
  const { vitals = null } = readings;
  const worst = readings.worst ?? worstTerm(readings);
  if (worst === null) return null;
  if (worst.term === 'checks') {
    const { check = '' } = worst;
    return { kind: 'check', name: check, detail: vitals?.checks.find(({ name }) => name === check)?.detail ?? '' };
  }
  const kind = TERMS.find((term) => term === worst.term);
  if (kind === undefined) return null;
  return { kind, reading: vitals === null ? null : readingOf(kind, vitals) };
}

/** The same as a part of a reason, in which a stuck consumer keeps its verdict. */
export function worstWeakness(readings: Readings): Weakness {
  const symptom = worstSymptom(readings);
  if (symptom === null) return {};
  if (symptom.kind !== 'check' || !isConsumerCheck(symptom.name)) return { symptom };
  return { fault: stuckFaultOf(readings.vitals?.checks.find(({ name }) => name === symptom.name) ?? {}) };
}

function readingOf(kind: Term, vitals: NonNullable<MemberStatusView['vitals']>): number | null {
  switch (kind) {
    case 'cpu':
    case 'hostCpu':
      return Math.max(vitals.cpuProcess, vitals.cpuHost);
    case 'memory':
      return vitals.memory;
    case 'errors':
      return vitals.errorRate;
    case 'eventLoop':
      return vitals.eventLoopDelayMs;
    case 'moving':
    case 'heartbeat':
    case 'served':
    case 'speed':
      return null;
  }
}
