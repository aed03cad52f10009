/** A member in a list: the label of its state, and one sentence that says why. */
import type { Failing, FaultDetail, MemberStatus, MemberStatusView, Reason, Symptom } from '@muster/contracts';
import {
  asSentence,
  exitOf,
  faultDetailOf,
  formatExit,
  formatFault,
  formatReason,
  formatSeconds,
  formatVerdict,
  formatWeakness,
  hasOldFigures,
  isConsumerCheck,
  plain,
  reasonOf,
  stuckFaultOf,
  type Weakness,
  withStop,
} from '@muster/wording';
import { causeOf } from './cause.js';
import { exclusionSentence } from './exclusions.js';
import { type Marked, markSentence } from './marks.js';
import { type Readings, worstSymptom, worstWeakness } from './symptom.js';

/** What a list knows of a member. What slim streams leave out may be missing. */
export interface Listed
  extends
    Pick<MemberStatusView, 'status' | 'reason' | 'reasonFacts' | 'changedAtUnixMs' | 'marks'>,
    Partial<Pick<MemberStatusView, 'failing' | 'httpUrl' | 'isUnknown' | 'excluded'>>,
    Readings {
  /** Present for a checked member, which sends no heartbeats. */
  readonly checked?: object | undefined;
  /** What it becomes if nothing changes, and when. */
  readonly next?: { readonly status: MemberStatus; readonly atUnixMs: number } | null | undefined;
  /** Who set each mark, and why. */
  readonly marked?: Marked | undefined;
}

export const STATES = [
  'down',
  'suspected',
  'unknown',
  'degraded',
  'joining',
  'out of rotation',
  'leaving',
  'left',
  'healthy',
] as const;
/**
 * The label of a member's state, worst first in `STATES`. `out of rotation`: it runs, and a mark or an exclusion keeps requests away from it.
 */
export type State = (typeof STATES)[number];

const STATE_LABELS: Readonly<Record<MemberStatus, State>> = {
  HEALTHY: 'healthy',
  DEGRADED: 'degraded',
  SUSPECT: 'suspected',
  DOWN: 'down',
  JOINING: 'joining',
  LEAVING: 'leaving',
  LEFT: 'left',
};

/** DOWN, SUSPECT and leaving take precedence over marks: a drained member that is DOWN is `down`. */
export function stateOf({
  status,
  marks,
  isUnknown,
  excluded,
}: Pick<Listed, 'status' | 'marks' | 'isUnknown' | 'excluded'>): State {
  if (isUnknown && isRunning(status)) return 'unknown';
  return isRunning(status) && (marks.length > 0 || excluded !== undefined) ? 'out of rotation' : STATE_LABELS[status];
}

/** The label of a member in a list: `failing` says more than `degraded`. */
export function stateWord(
  member: Pick<Listed, 'status' | 'marks' | 'failing' | 'isUnknown' | 'excluded'>,
): State | 'failing' {
  const state = stateOf(member);
  return state === 'degraded' && member.failing !== undefined ? 'failing' : state;
}

const isRunning = (status: MemberStatus): boolean =>
  status === 'HEALTHY' || status === 'DEGRADED' || status === 'JOINING';

/** A summary of the member's state, in one sentence or two short ones. */
export function briefly(member: Listed, nowUnixMs: number): string {
  const [state, reason] = [stateOf(member), reasonOf(member)];
  if (member.failing !== undefined && isRunning(member.status) && state !== 'out of rotation' && state !== 'unknown')
    return `${faultSentence(presentFault(member.failing, member))}${routingOf(member)}`;
  switch (state) {
    case 'healthy':
      return member.checked === undefined ? 'Its heartbeats arrive on time.' : 'Its checks pass.';
    case 'degraded':
      return degraded(member);
    case 'unknown':
      return 'The coordinator has no recent heartbeat from it, and is lagging too much to tell whether it is down. Routing is unchanged.';
    case 'suspected':
      return suspected(reason, member, nowUnixMs);
    case 'down':
      return down(reason);
    case 'joining':
      return `${arrival(reason)} ${admission(member, nowUnixMs)}`;
    case 'leaving':
      return 'It is shutting down: it finishes its work and gets no new requests.';
    case 'left':
      if (reason.kind === 'killed') return 'It ignored a request to stop, and was killed.';
      return member.checked === undefined ? 'It shut down cleanly.' : 'It was deregistered.';
    case 'out of rotation':
      return heldBack(member);
  }
}

/** The mark has the figures of the time at which it was set. The member's readings have the present ones. */
function presentFault(failing: Failing, { vitals }: Listed): FaultDetail {
  const stuck = vitals?.checks.find(({ name, ok }) => !ok && isConsumerCheck(name));
  return failing.cause === 'stuck' && stuck?.detail !== undefined ? stuckFaultOf(stuck) : faultDetailOf(failing);
}

/** What is wrong with a member that has the mark `failing`. */
function faultSentence(fault: FaultDetail): string {
  if (fault.kind === 'stuck') return stuckSentence(fault);
  const text = plain(formatFault(fault));
  if (fault.kind === 'unreached') return `Requests do not reach it: ${withStop(text)}`;
  return hasOldFigures(fault) ? `When it began to fail, ${withStop(text)}` : asSentence(text);
}

function stuckSentence({ verdict, detail }: Extract<FaultDetail, { kind: 'stuck' }>): string {
  const text = plain(verdict === undefined ? detail : formatVerdict(verdict));
  return withStop(`It is running, but its consumer is stuck${text === '' ? '' : `: ${text}`}`);
}

/** The effect on the member's requests, with a leading space; empty if there is none, or it takes no requests. */
function routingOf({ failing, httpUrl }: Listed): string {
  if (httpUrl === null || failing?.cause === 'stuck') return '';
  return failing?.isOut === true ? ' It gets no requests while others can take them.' : ' It gets fewer requests.';
}

/** An exclusion outlasts the marks. Among those an operator's takes precedence, because damping ends by itself. */
function heldBack({ marks, marked, excluded }: Listed): string {
  if (excluded !== undefined) return exclusionSentence(excluded);
  const first = (['draining', 'cordoned', 'damped'] as const).find((mark) => marks.includes(mark));
  return first === undefined ? '' : markSentence(first, marked);
}

/** Why the member is degraded: `served` if the agreed reason says so, else its worst current reading. */
export function symptomOf(member: Listed): Symptom | null {
  return causeOf(reasonOf(member)).kind === 'unserved' ? { kind: 'served', reading: null } : worstSymptom(member);
}

function degraded(member: Listed): string {
  const reason = reasonOf(member);
  const cause = causeOf(reason);
  if (cause.kind === 'unserved') return faultSentence(cause.fault);
  const agreed = cause.kind === 'score' ? cause : undefined;
  const weakness = presentWeakness(member, agreed);
  if (weakness.fault?.kind === 'stuck') return stuckSentence(weakness.fault);
  const otherwise = agreed === undefined ? formatReason(reason) : `its health score is ${agreed.score} of 100`;
  return `${asSentence(plain(formatWeakness(weakness) || otherwise))}${routingOf(member)}`;
}

/** Brief streams name a failing check without what it says, so the agreed weakness stands in if it is of that check. */
function presentWeakness(member: Listed, agreed: Weakness = {}): Weakness {
  const measured = worstWeakness(member);
  const { symptom, fault } = measured;
  if (symptom === undefined && fault === undefined) return agreed;
  const isSameCheck =
    symptom?.kind === 'check' && agreed.symptom?.kind === 'check' && agreed.symptom.name === symptom.name;
  const isSame = isSameCheck || (fault !== undefined && agreed.fault?.kind === fault.kind);
  return isSame && !member.vitals ? agreed : measured;
}

const reasonSentence = (reason: Reason): string => asSentence(plain(formatReason(reason)));

function suspected(reason: Reason, { next, changedAtUnixMs }: Listed, nowUnixMs: number): string {
  const cause = causeOf(reason);
  const leftMs = next?.status === 'DOWN' ? next.atUnixMs - nowUnixMs : 0;
  const ends = leftMs > 0 ? ` It will be marked down in ${formatSeconds(leftMs)} unless it responds.` : '';
  switch (cause.kind) {
    case 'frozen':
      return `Its process exists but is not responding.${ends}`;
    case 'silent': {
      const silentMs = cause.forMs + Math.max(0, nowUnixMs - changedAtUnixMs);
      return `It has sent no heartbeat for ${formatSeconds(silentMs)}, and is being probed.${ends}`;
    }
    case 'lossy':
      return 'It responds, but most of its heartbeats are being lost.';
    case 'ended':
      return `Connections to it are refused.${ends}`;
    case 'unserved':
    case 'score':
    case 'ordered':
    case 'other':
      return `${reasonSentence(reason)}${ends}`;
  }
}

function down(reason: Reason): string {
  const exit = exitOf(reason);
  if (exit === undefined) return verdictOf(reason);
  const text = asSentence(formatExit(exit));
  return causeOf(reason).kind === 'ended' ? text : `${verdictOf(reason)} ${text}`;
}

function verdictOf(reason: Reason): string {
  const cause = causeOf(reason);
  switch (cause.kind) {
    case 'ended':
      return 'Its process has ended: its host is up and refuses connections.';
    case 'frozen':
      return 'Its process was unresponsive for too long.';
    case 'silent':
    case 'lossy':
      return 'It is unreachable.';
    case 'unserved':
    case 'score':
    case 'ordered':
    case 'other':
      return reasonSentence(reason);
  }
}

function arrival(reason: Reason): string {
  const { kind } = reason;
  if (kind === 'first-heartbeat' || kind === 'registered') return 'It is new.';
  if (kind === 'refuted' || (kind === 'responsive' && reason.to === 'heartbeats'))
    return 'It was marked down, and is sending heartbeats again.';
  const isRestart = kind === 'returned' || kind === 'restarted' || kind === 'restarted-unannounced';
  return isRestart ? 'It has restarted.' : 'It has just joined.';
}

function admission({ next, checked }: Listed, nowUnixMs: number): string {
  const leftMs = next?.status === 'HEALTHY' ? next.atUnixMs - nowUnixMs : 0;
  const [stays, hasStayed] =
    checked === undefined
      ? ['its heartbeats stay steady', 'its heartbeats have been steady']
      : ['its checks keep passing', 'its checks have passed'];
  return leftMs > 0
    ? `It gets its full share of requests in ${formatSeconds(leftMs)} if ${stays}.`
    : `It gets few requests until ${hasStayed} for a while.`;
}
