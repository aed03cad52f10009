/** Words what a member that is alive fails at, and what lowers its score. */
import type { FaultDetail, Symptom, Unreached } from '@muster/contracts';
import { formatVerdict } from './consumer-verdict.js';
import { isConsumerCheck } from './facts.js';
import { formatCount, formatNumber, formatShare, formatShort, plain } from './format.js';
import { IT, type Subject, THEY } from './subject.js';

const STUCK = 'a consumer is stuck';

const CONNECT_ERRORS: Readonly<Record<Unreached['why'], string>> = {
  'no-name': 'its name does not resolve',
  refused: 'connection refused',
  timeout: 'timed out',
  unreachable: 'host unreachable',
};

/** `it returned 500 for 31% of 2,400 requests within 30 s; the other three 0%`. */
export function formatFault(fault: FaultDetail, subject: Subject = IT): string {
  const { it, form } = subject;
  switch (fault.kind) {
    case 'check':
      return `${form('it fails', 'they fail')} ${formatFailedCheck(fault)}`;
    case 'unchecked':
      return form('it has not passed its checks yet', 'they have not passed their checks yet');
    case 'unreached':
      return `${fault.by.join(', ')} cannot connect to ${fault.url ?? 'it'}: ${CONNECT_ERRORS[fault.why]}`;
    case 'stuck':
      return withDetail(STUCK, fault.verdict === undefined ? fault.detail : formatVerdict(fault.verdict));
    case 'errors': {
      const { windowMs, peers } = fault;
      const others = peers === undefined ? '' : `; ${formatOthers(peers.members)} ${formatShare(peers.share)}`;
      return `${formatFailedWork(fault, subject)} within ${Math.max(1, Math.round(windowMs / 1000))} s${others}`;
    }
    case 'slow': {
      const { latencyMs, peers } = fault;
      return `${it} took ${formatShort(latencyMs)} to respond; ${formatOthers(peers.members)} ${formatShort(peers.latencyMs)}`;
    }
    case 'text':
      return fault.text;
  }
}

/** `the check database: connection refused`. */
export const formatFailedCheck = ({ name, detail }: Extract<FaultDetail, { kind: 'check' }>): string =>
  withDetail(`the check ${name}`, detail);

/** `it returned 500 for 31% of 2,400 requests`. */
export const formatFailedWork = (
  { share, count, status }: Extract<FaultDetail, { kind: 'errors' }>,
  { it, its }: Subject = IT,
): string =>
  status === undefined
    ? `${formatShare(share)} of ${its} ${formatCount(count, 'operation')} failed`
    : `${it} returned ${status} for ${formatShare(share)} of ${formatCount(count, 'request')}`;

export const withDetail = (text: string, detail: string): string => (detail === '' ? text : `${text}: ${detail}`);

const NUMBERS = ['', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];
const formatOthers = (members: number): string => `the other ${NUMBERS[members] ?? formatNumber(members)}`.trim();

/** Two phrases for each term: one with `#` as the placeholder of the reading, and one for when there is no reading. */
type Phrases = Readonly<Record<Exclude<Symptom['kind'], 'check'>, readonly [exact: string, vague: string]>>;

const OF_ONE: Phrases = {
  cpu: ['its CPU is # busy', 'its CPU is busy'],
  hostCpu: ['the CPU of its host is # busy', 'the CPU of its host is busy'],
  speed: ['', 'it answers much slower than the others'],
  memory: ['it uses # of its memory', 'its memory is nearly full'],
  errors: ['# of its operations fail', 'many of its operations fail'],
  eventLoop: ['its event loop lags by #', 'its event loop is lagging'],
  moving: ['', 'its event loop is blocked'],
  heartbeat: ['', 'its heartbeats are irregular'],
  served: ['', 'gateways cannot connect to it'],
};
const OF_MANY: Phrases = {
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

/** `its event loop lags by 310 ms`. `qualifier` stands before the reading. */
export function formatSymptom(symptom: Symptom, subject: Subject = IT, qualifier = ''): string {
  if (symptom.kind === 'check') {
    const named = symptom.name === '' ? 'a check fails' : `the check "${plain(symptom.name)}" fails`;
    return withDetail(isConsumerCheck(symptom.name) ? STUCK : named, plain(symptom.detail));
  }
  const [exact, vague] = (subject === THEY ? OF_MANY : OF_ONE)[symptom.kind];
  // A reading near zero has recovered ahead of the smoothed term, so the number is omitted.
  if (symptom.reading === null || exact === '' || symptom.reading < 0.005) return vague;
  const reading = symptom.kind === 'eventLoop' ? formatShort(symptom.reading) : formatShare(symptom.reading);
  return exact.replace('#', () => `${qualifier}${reading}`);
}

/** The same symptom of several members. The worst reading stands for all, and the texts of their checks are left out. */
export function formatSymptoms(symptoms: readonly Symptom[]): string {
  const shared = symptoms.map((symptom) => (symptom.kind === 'check' ? { ...symptom, detail: '' } : symptom));
  const worst = shared.toSorted((a, b) => readingIn(b) - readingIn(a))[0];
  if (worst === undefined) return '';
  const isSame = new Set(shared.map((symptom) => formatSymptom(symptom, THEY))).size === 1;
  return formatSymptom(worst, THEY, isSame ? '' : 'up to ');
}

const readingIn = (symptom: Symptom): number => (symptom.kind === 'check' ? 0 : (symptom.reading ?? 0));
