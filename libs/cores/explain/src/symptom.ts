/** What is wrong with a degraded member: the worst of its readings, as a part of a sentence. */
import type { MemberStatusView, WorstTerm } from '@muster/contracts';
import { formatShare, formatShort, plain } from '@muster/wording';

export type Symptom =
  | { readonly kind: 'check'; readonly name: string; readonly detail: string }
  /** `reading`: a share of 0..1, or milliseconds for `eventLoop`; null when it is not known. */
  | {
      readonly kind:
        | 'cpu'
        | 'hostCpu'
        | 'memory'
        | 'errors'
        | 'eventLoop'
        | 'moving'
        | 'heartbeat'
        | 'served'
        | 'speed';
      readonly reading: number | null;
    };

export interface Readings extends Partial<
  Pick<MemberStatusView, 'healthScore' | 'healthTerms' | 'healthGate' | 'vitals'>
> {
  /** The precomputed `worstTerm`, from a stream that omits the readings. */
  readonly worst?: WorstTerm | null | undefined;
}
type Term = Exclude<Symptom['kind'], 'check'>;

/** From this score on, a member is healthy and lost points are noise. See `ScoreConfig.healthyFrom`. */
export const WELL_FROM = 80;
/** Shown instead of the name of a watched consumer's check. */
export const STUCK = 'a consumer is stuck';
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
  if (!(worst.term in ONE)) return null;
  const kind = worst.term as Term;
  return { kind, reading: vitals === null ? null : readingOf(kind, vitals) };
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

/** Two phrases per term: one with `#` as the placeholder of the reading, and one for when there is no reading. */
const ONE: Readonly<Record<Term, readonly [string, string]>> = {
  cpu: ['its CPU is # busy', 'its CPU is busy'],
  hostCpu: ['the CPU of its host is # busy', 'the CPU of its host is busy'],
  speed: ['', 'it answers much slower than the others'],
  memory: ['it uses # of its memory', 'its memory is nearly full'],
  errors: ['# of its operations fail', 'many of its operations fail'],
  eventLoop: ['its event loop is late by #', 'its event loop is late'],
  moving: ['', 'its event loop is blocked'],
  heartbeat: ['', 'its heartbeats are irregular'],
  served: ['', 'gateways cannot connect to it'],
};
const MANY: typeof ONE = {
  cpu: ['their CPUs are # busy', 'their CPUs are busy'],
  hostCpu: ['the CPUs of their hosts are # busy', 'the CPUs of their hosts are busy'],
  speed: ['', 'they answer much slower than the others'],
  memory: ['they use # of their memory', 'their memory is nearly full'],
  errors: ['# of their operations fail', 'many of their operations fail'],
  eventLoop: ['their event loops lag by #', 'their event loops are lagging'],
  moving: ['', 'their event loops are blocked'],
  heartbeat: ['', 'their heartbeats are irregular'],
  served: ['', 'gateways cannot connect to them'],
};

/** `its event loop is late by 310 ms`. This text is stored in reasons, so display it through `rewordStored`. */
export const formatSymptom = (symptom: Symptom): string => formatted(symptom, ONE, '');

/** The same symptom of several members; the worst reading stands for all. */
export function formatSymptoms(symptoms: readonly Symptom[]): string {
  const worst = symptoms.toSorted((a, b) => readingIn(b) - readingIn(a))[0];
  if (worst === undefined) return '';
  const isSame = new Set(symptoms.map((symptom) => formatted(symptom, MANY, ''))).size === 1;
  return formatted(worst, MANY, isSame ? '' : 'up to ');
}

const readingIn = (symptom: Symptom): number => (symptom.kind === 'check' ? 0 : (symptom.reading ?? 0));

function formatted(symptom: Symptom, phrases: typeof ONE, before: string): string {
  if (symptom.kind === 'check') {
    const named = symptom.name === '' ? 'a check fails' : `the check "${plain(symptom.name)}" fails`;
    const check = isConsumerCheck(symptom.name) ? STUCK : named;
    return symptom.detail === '' || phrases === MANY ? check : `${check}: ${plain(symptom.detail)}`;
  }
  const [exact, vague] = phrases[symptom.kind];
  // A reading near zero has recovered ahead of the smoothed term, so the number is omitted.
  if (symptom.reading === null || exact === '' || symptom.reading < 0.005) return vague;
  const reading = symptom.kind === 'eventLoop' ? formatShort(symptom.reading) : formatShare(symptom.reading);
  return exact.replace('#', () => `${before}${reading}`);
}

/** True for the check of a watched Kafka consumer, which is named `consumes:GROUP`. */
export const isConsumerCheck = (name: string): boolean => name.startsWith('consumes:');
