/** The sentences of release 2.0. Its processes parse them, so not a word here may change. */
import type { Exit, FaultDetail, HandledError, NearLimit, Reason, ReasonOf, Symptom } from '@muster/contracts';
import {
  cutToLength,
  exitOf,
  formatCount,
  formatNumber,
  formatShare,
  formatShort,
  formatTenths,
  isConsumerCheck,
  plain,
  type Wording,
} from '@muster/wording';
import { writeConsumerVerdict } from './consumer-verdict.js';
import {
  CONNECT_ERRORS,
  EVICTIONS,
  FIXED_EXITS,
  FIXED_REASONS,
  HEAP_GUESS,
  LAST_WORDS,
  MIB,
  NUMBERS,
  OOM_GUESS,
  ORDERS,
  STUCK,
  SYMPTOMS,
  UNANSWERED,
  UNCHECKED,
} from './phrases.js';

export const WORDS_OF_2_0: Wording = {
  reason: (reason) => cutToLength(writeReason(reason)),
  fault: (fault) => cutToLength(writeFault(fault)),
};

const withDetail = (text: string, detail = ''): string => (detail === '' ? text : `${text}: ${detail}`);

function writeReason(reason: Reason): string {
  const exit = exitOf(reason);
  const text = writeFixed(reason) ?? writeVerdict(reason) ?? writeUpdate(reason) ?? '';
  return exit === undefined ? text : `${text}${LAST_WORDS}${writeExit(exit)}`;
}

function writeFixed(reason: Reason): string | undefined {
  const facts: Readonly<Record<string, unknown>> = reason;
  const isMeant = (fixed: Reason): boolean =>
    fixed.kind === reason.kind && Object.entries(fixed).every(([name, value]) => facts[name] === value);
  return FIXED_REASONS.find(([, fixed]) => isMeant(fixed))?.[0];
}

function writeVerdict(reason: Reason): string | undefined {
  if (reason.kind === 'restarted-unannounced') return `restarted without a word while ${reason.was}`;
  if (reason.kind === 'steady') return `${reason.beats} beats in a row`;
  if (reason.kind === 'stable') return `stable for ${formatTenths(reason.forMs)}`;
  if (reason.kind === 'score') return writeScore(reason);
  if (reason.kind === 'failing') return writeFault(reason.fault);
  if (reason.kind === 'crashed' || reason.kind === 'stalled' || reason.kind === 'silent') return writeLoss(reason);
  if (reason.kind === 'blocked') return `its main loop has not moved for ${formatTenths(reason.forMs)}`;
  if (reason.kind === 'lossy')
    return `its beats are lost again and again, and ${reason.answered} of ${reason.probes} probes were answered`;
  if (reason.kind === 'check-unanswered')
    return `${UNANSWERED[reason.result]}the check ${reason.name} fails: ${reason.detail}`;
  if (reason.kind === 'checks-void') return `its address now belongs to ${reason.takenBy}, a member of another service`;
  if (reason.kind !== 'shut-down') return undefined;
  return `leaving, then ${reason.silenceMs === undefined ? 'gone' : `silent for ${formatTenths(reason.silenceMs)}`}`;
}

function writeUpdate(reason: Reason): string | undefined {
  if (reason.kind === 'operator' || reason.kind === 'maintenance') return writeOrder(reason);
  if (reason.kind === 'replaced')
    return `replaced: ${reason.service} has ${reason.healthy} HEALTHY ${reason.healthy === 1 ? 'member' : 'members'} without it`;
  if (reason.kind === 'superseded')
    return `forgotten: ${reason.status}, and ${reason.service} has ${reason.healthy} HEALTHY members without it`;
  if (reason.kind === 'displaced')
    return `forgotten: ${reason.status}, and a new member needs its place among the ${reason.membersMax} that are kept`;
  if (reason.kind === 'duplicate-id') {
    const shared = reason.sharedUrl === undefined ? '' : ` (both ${reason.sharedUrl})`;
    return `two processes beat under this node id, at ${reason.older} and ${reason.newer}${shared}: give each its own node.id`;
  }
  if (reason.kind === 'address-taken')
    return `its address now belongs to ${reason.takenBy} of the service ${reason.service}`;
  if (reason.kind === 'excluded') return `excluded: ${reason.detail}`;
  if (reason.kind === 'mass-silence')
    return `${reason.silent} of ${reason.members} members of ${reason.zone ?? 'the cluster'} are silent at once`;
  return reason.kind === 'text' ? reason.text : undefined;
}

function writeOrder(reason: ReasonOf<'operator' | 'maintenance'>): string {
  const done =
    reason.kind === 'operator'
      ? `${ORDERS[reason.action]} by ${reason.by === '' ? 'an operator' : reason.by}`
      : `${reason.isOn ? 'cordoned' : 'uncordoned'} by its maintenance mode`;
  return `${withDetail(done, reason.comment)}${reason.isKept === true ? ' (kept)' : ''}`;
}

function writeLoss(reason: ReasonOf<'crashed' | 'stalled' | 'silent'>): string {
  const { silenceMs, phi } = reason;
  const silence = `no heartbeat for ${formatTenths(silenceMs)}${phi === undefined ? '' : ` (phi ${phi.toFixed(1)})`}`;
  const names = reason.seenBy.join(', ');
  const seen = names === '' ? silence : `as ${names} saw, ${silence}`;
  if (reason.kind === 'stalled') return `process does not run: connection accepted and not answered, ${seen}`;
  if (reason.kind === 'crashed')
    return `process is gone: ${reason.hasHungUp ? 'its lane was closed, ' : ''}connection refused, ${seen}`;
  return `${silence}${reason.hasHungUp ? ', its host closed its lane' : ''}${names === '' ? '' : `, no answer to ${names}`}`;
}

function writeScore({ score, symptom, fault }: ReasonOf<'score'>): string {
  return withDetail(
    `health score ${score}`,
    fault === undefined ? symptom && writeSymptom(symptom) : writeFault(fault),
  );
}

function writeSymptom(symptom: Symptom): string {
  if (symptom.kind === 'check') {
    const named = symptom.name === '' ? 'a check fails' : `the check "${plain(symptom.name)}" fails`;
    return withDetail(isConsumerCheck(symptom.name) ? STUCK : named, plain(symptom.detail));
  }
  const [exact, vague] = SYMPTOMS[symptom.kind];
  if (symptom.reading === null || exact === '' || symptom.reading < 0.005) return vague;
  return exact.replace('#', symptom.kind === 'eventLoop' ? formatShort(symptom.reading) : formatShare(symptom.reading));
}

function writeFault(fault: FaultDetail): string {
  switch (fault.kind) {
    case 'check':
      return withDetail(`it fails the check ${fault.name}`, fault.detail);
    case 'unchecked':
      return UNCHECKED;
    case 'unreached':
      return `${fault.by.join(', ')} cannot connect to ${fault.url ?? 'it'}: ${CONNECT_ERRORS[fault.why]}`;
    case 'stuck':
      return withDetail(STUCK, fault.verdict === undefined ? fault.detail : writeConsumerVerdict(fault.verdict));
    case 'errors': {
      const { share, count, status, windowMs, peers } = fault;
      const failed =
        status === undefined
          ? `it failed ${formatShare(share)} of ${formatCount(count, 'operation')}`
          : `it answered ${formatShare(share)} of ${formatCount(count, 'request')} with ${status}`;
      const others = peers === undefined ? '' : `; ${writeOthers(peers.members)} ${formatShare(peers.share)}`;
      return `${failed} in the last ${Math.max(1, Math.round(windowMs / 1000))} s${others}`;
    }
    case 'slow':
      return `it needs ${formatShort(fault.latencyMs)} for an answer; ${writeOthers(fault.peers.members)} ${formatShort(fault.peers.latencyMs)}`;
    case 'text':
      return fault.text;
  }
}

const writeOthers = (members: number): string => `the other ${NUMBERS[members] ?? formatNumber(members)}`.trim();

export function writeExit(exit: Exit): string {
  return plain(`${writeEnd(exit)}${'stderr' in exit && exit.stderr ? `, after writing: ${exit.stderr}` : ''}`);
}

function writeEnd(exit: Exit): string {
  switch (exit.kind) {
    case 'exception':
    case 'rejection':
      return `it ended on an ${exit.kind === 'exception' ? 'uncaught' : 'unhandled'} ${writeThrown(exit)}`;
    case 'heap-limit':
    case 'oom-kill':
    case 'run-silent':
      return FIXED_EXITS[exit.kind];
    case 'signal':
      return `it was ended by ${exit.signal}`;
    case 'exit':
      return `it exited with ${writeCode(exit)}`;
    case 'pod-evicted':
      return `${EVICTIONS[exit.cause]}${exit.resource ?? ''}`;
    case 'near-limit':
      return `${exit.hasEnded && exit.limit.resource === 'heap' ? HEAP_GUESS : ''}it last used ${writeLimit(exit.limit)}`;
    case 'memory-growth':
      return `${exit.hasEnded ? HEAP_GUESS : ''}its memory grew by ${writeMib(exit.bytes)} or more, with a heap limit of ${writeMib(exit.heapLimit)}, while ${writeBlocked(exit.blockedAt)}`;
    case 'memory-full': {
      const full = `its memory was last ${formatShare(exit.share)} full`;
      if (exit.blockedAt !== undefined) return `${full}, and ${writeBlocked(exit.blockedAt)}`;
      return exit.hasEnded ? `${OOM_GUESS}${full}` : full;
    }
    case 'loop-blocked':
      return writeBlocked(exit.blockedAt);
    case 'text':
      return exit.text;
  }
}

function writeThrown({ error, frames, topic, sentBy }: Extract<Exit, { kind: 'exception' | 'rejection' }>): string {
  const work = sentBy?.replace(/^handler of /, 'the handler for ').replace(/^job /, 'the job ');
  const sender = work === undefined ? 'a send' : `a send of ${work}`;
  const refused = topic === undefined ? error : `${error}, with which Kafka refused ${sender} to the topic ${topic}`;
  return frames ? `${refused}, at ${frames}` : refused;
}

function writeCode({ code, failedCall, handled }: Extract<Exit, { kind: 'exit' }>): string {
  const named = code === undefined ? 'an unknown code' : `code ${code}`;
  if (failedCall !== undefined) return `${named}, after a call to ${failedCall.target} had failed: ${failedCall.error}`;
  if (handled !== undefined) return `${named}, ${writeHandled(handled)}`;
  return code === 0 ? `${named}, without leaving the cluster` : named;
}

function writeHandled({ source, isByTime, error, at }: HandledError): string {
  const call = isByTime ? 'just after a call of the process failed with' : 'after a call failed with';
  const log = isByTime ? 'just after the process logged' : 'after it logged';
  const introduction = source === 'cause' ? 'caused by' : source === 'call' ? call : log;
  return `${introduction} ${error}${at === undefined ? '' : `, at ${at}`}`;
}

function writeLimit({ resource, used, limit }: NearLimit): string {
  const share = formatShare(Math.min(1, used / limit));
  if (resource === 'heap') return `${share} of its heap limit of ${writeMib(limit)}`;
  return `${share} of its limit of ${formatNumber(limit)} ${resource === 'files' ? 'file descriptors' : resource}`;
}

const writeMib = (bytes: number): string => `${formatNumber(bytes / MIB)} MiB`;

const writeBlocked = (at: string | undefined): string =>
  `its event loop was blocked${at === undefined ? '' : ` at ${at}`}`;
