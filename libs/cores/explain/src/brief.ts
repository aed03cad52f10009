/** A member in a list: the label of its state, and one sentence that says why. */
import type { Failing, MemberMark, MemberStatus, MemberStatusView } from '@muster/contracts';
import { asSentence, formatSeconds, plain, withStop } from '@muster/wording';
import { type Cause, causeOf, KILLED_AFTER_STOP } from './cause.js';
import { exclusionSentence } from './exclusions.js';
import { lastWordsIn } from './last-words.js';
import { markSentence } from './marks.js';
import { rewordStored } from './stored-text.js';
import { isConsumerCheck, type Readings, formatSymptom, STUCK, type Symptom, worstSymptom } from './symptom.js';

/** What a list knows of a member. What older coordinators and slim streams leave out may be missing. */
export interface Listed
  extends
    Pick<MemberStatusView, 'status' | 'reason' | 'changedAtUnixMs'>,
    Partial<Pick<MemberStatusView, 'marks' | 'failing' | 'httpUrl' | 'isUnknown' | 'excluded'>>,
    Readings {
  /** Present for a checked member, which sends no heartbeats. */
  readonly checked?: object | undefined;
  /** What it becomes if nothing changes, and when. */
  readonly next?: { readonly status: MemberStatus; readonly atUnixMs: number } | null | undefined;
  /** Who set each mark, and why. */
  readonly marked?: readonly { readonly mark: MemberMark; readonly reason: string }[] | undefined;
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
  marks = [],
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
  const state = stateOf(member);
  if (member.failing !== undefined && isRunning(member.status) && state !== 'out of rotation' && state !== 'unknown')
    return `${failingSentence(presentMark(member.failing, member))}${routingOf(member)}`;
  switch (state) {
    case 'healthy':
      return member.checked === undefined ? 'Its heartbeats arrive on time.' : 'Its checks pass.';
    case 'degraded':
      return degraded(member);
    case 'unknown':
      return 'The coordinator has no recent heartbeat from it, and is lagging too much to tell whether it is down. Routing is unchanged.';
    case 'suspected':
      return suspected(causeOf(member.reason), member, nowUnixMs);
    case 'down':
      return down(member.reason);
    case 'joining':
      return `${arrival(member.reason)} ${admission(member, nowUnixMs)}`;
    case 'leaving':
      return 'It is shutting down: it finishes its work and gets no new requests.';
    case 'left':
      if (KILLED_AFTER_STOP.test(member.reason)) return 'It ignored a request to stop, and was killed.';
      return member.checked === undefined ? 'It shut down cleanly.' : 'It was deregistered.';
    case 'out of rotation':
      return heldBack(member);
  }
}

/** The mark has the figures of the time at which it was set. The member's readings have the present ones. */
function presentMark(failing: Failing, { vitals }: Listed): Failing {
  const stuck = vitals?.checks.find(({ name, ok }) => !ok && isConsumerCheck(name));
  return failing.cause === 'stuck' && stuck?.detail !== undefined
    ? { ...failing, detail: `${STUCK}: ${stuck.detail}` }
    : failing;
}

/** What is wrong with a member that has the mark `failing`. */
function failingSentence({ cause, detail }: Failing): string {
  const text = plain(detail);
  if (cause === 'unreached') return `Requests do not reach it: ${withStop(rewordStored(text))}`;
  if (text.startsWith(STUCK)) return stuckSentence(text);
  // The figures are stored when the mark is set and never renewed, so the sentence says when they were measured.
  return cause === 'errors' || cause === 'slow'
    ? `When it began to fail, ${withStop(rewordStored(text))}`
    : asSentence(rewordStored(text));
}

const stuckSentence = (text: string): string =>
  withStop(`It is running, but its consumer is stuck${rewordStored(text).slice(STUCK.length)}`);

/** The effect on the member's requests, with a leading space; empty if there is none, or it takes no requests. */
function routingOf({ failing, httpUrl }: Listed): string {
  if (httpUrl === null || failing?.cause === 'stuck') return '';
  return failing?.isOut === true ? ' It gets no requests while others can take them.' : ' It gets fewer requests.';
}

/** An exclusion outlasts the marks. Among those an operator's takes precedence, because damping ends by itself. */
function heldBack({ marks = [], marked, excluded }: Listed): string {
  if (excluded !== undefined) return exclusionSentence(excluded);
  const first = (['draining', 'cordoned', 'damped'] as const).find((mark) => marks.includes(mark));
  return first === undefined ? '' : markSentence(first, marked);
}

/** Why the member is degraded: `served` if the agreed reason says so, else its worst current reading. */
export function symptomOf(member: Listed): Symptom | null {
  return causeOf(member.reason).kind === 'unserved' ? { kind: 'served', reading: null } : worstSymptom(member);
}

function degraded(member: Listed): string {
  const cause = causeOf(member.reason);
  if (cause.kind === 'unserved') return `Requests do not reach it: ${withStop(rewordStored(cause.text))}`;
  const symptom = worstSymptom(member);
  const agreed =
    cause.kind === 'score' ? cause.symptom || `its health score is ${cause.score} of 100` : plain(member.reason);
  const measured = symptom === null ? '' : formatSymptom(symptom);
  // Brief streams name a failing check without its detail.
  const isInReason = symptom === null || (symptom.kind === 'check' && agreed.startsWith(measured));
  const text = isInReason ? agreed : measured;
  if (text.startsWith(STUCK)) return stuckSentence(text);
  return `${asSentence(rewordStored(text))}${routingOf(member)}`;
}

function suspected(cause: Cause, { next, changedAtUnixMs }: Listed, nowUnixMs: number): string {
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
      return `${asSentence(rewordStored(cause.text))}${ends}`;
  }
}

function down(reason: string): string {
  const [cause, text] = [causeOf(reason), asSentence(rewordStored(lastWordsIn(reason)))];
  if (text === '') return verdictOf(cause);
  return cause.kind === 'ended' ? text : `${verdictOf(cause)} ${text}`;
}

function verdictOf(cause: Cause): string {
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
      return asSentence(rewordStored(cause.text));
  }
}

function arrival(reason: string): string {
  if (reason === 'first beat' || reason.startsWith('registered')) return 'It is new.';
  if (reason.startsWith('beats again')) return 'It was marked down, and is sending heartbeats again.';
  return /^(back|restarted)/.test(reason) ? 'It has restarted.' : 'It has just joined.';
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
