/**
 * The answer to "why" in sentences: what is said of a member, what would change it, and what to do. For the page and
 * for the command line, which lay them out.
 */
import type { Evidence, Exit, FaultDetail, OperatorAction, Symptom, Why } from '@muster/contracts';
import {
  adviseOnVerdict,
  exitOf,
  faultDetailOf,
  formatCount,
  formatDuration,
  formatNames,
  formatSeconds,
  reasonOf,
  withStop,
} from '@muster/wording';
import { asCommand } from './advice.js';
import { briefly, stateOf } from './brief.js';
import { type Cause, causeOf, EVIDENCE_LABELS } from './cause.js';
import { checkedLines } from './checked.js';
import { exclusionRemedy, exclusionSentence } from './exclusions.js';
import { markSentence } from './marks.js';
import { WELL_FROM } from './symptom.js';

/** Formatting supplied by the web page or the command line. */
export interface Reader {
  readonly nowUnixMs: number;
  /** A time of day: `12:03:59`. */
  readonly clock: (unixMs: number) => string;
  /** The command for an action: `muster uncordon orders-1`. Omit it where buttons replace these hints. */
  readonly formatAction?: (action: OperatorAction, nodeId: string) => string;
}

/** A short summary of the member's state. */
export function verdictSentence(why: Why, nowUnixMs: number): string {
  if (!isLeaderless(why)) return [agreedSentence(why, nowUnixMs), ...(why.reported ?? [])].join(' ');
  const { now, status } = why;
  const isNoteworthy = now !== null && !SEEN_WELL.has(now.class) && status !== 'DOWN' && status !== 'LEFT';
  const seen = isNoteworthy ? suspicion(now, causeOf(reasonOf(why))) : agreedSentence(why, nowUnixMs);
  return `Its state cannot change, because the coordinators have no leader. ${seen}`;
}

const isLeaderless = ({ withheldFacts }: Why): boolean => withheldFacts?.cause === 'leaderless';
const SEEN_WELL: ReadonlySet<Evidence['class']> = new Set(['alive', 'overloaded', 'left', 'replaced', 'evicted']);

function agreedSentence(given: Why, nowUnixMs: number): string {
  const { excluded } = given;
  const why = { ...given, checked: given.checks, excluded: undefined };
  const { status, now, marks, marked } = why;
  const held = [
    ...(excluded ? [exclusionSentence(excluded)] : []),
    ...marks.map((mark) => markSentence(mark, marked)),
  ].join(' ');
  const and = (sentence: string): string => `${sentence} ${held}`.trim();
  switch (status) {
    case 'HEALTHY':
    case 'DEGRADED':
      // The sentence about the mark already states the effect on requests, so leave it out here.
      return and(briefly({ ...why, marks: [], ...(held === '' ? {} : { httpUrl: null }) }, nowUnixMs));
    case 'SUSPECT':
      return `${why.checks === undefined ? suspicion(now, causeOf(reasonOf(why))) : briefly(why, nowUnixMs)} It gets no new requests while others can take them.`;
    case 'DOWN':
      return down(why);
    case 'JOINING':
      return held === '' ? briefly({ ...why, next: admittedAt(why) }, nowUnixMs) : and('It started a short while ago.');
    case 'LEAVING':
    case 'LEFT':
      return briefly(why, nowUnixMs);
  }
}

const admittedAt = ({ admission }: Why): { status: 'HEALTHY'; atUnixMs: number } | null =>
  admission === null || admission === undefined ? null : { status: 'HEALTHY', atUnixMs: admission.notBeforeUnixMs };

function suspicion(now: Evidence | null, cause: Cause): string {
  if (now === null) return 'It is suspected. This coordinator is not monitoring it.';
  switch (now.class) {
    case 'stalled':
    case 'hung':
      return now.mainLagMs > 0
        ? `Its process exists but is not responding: its event loop has been blocked for ${formatDuration(now.mainLagMs)}.`
        : 'Its process exists but is not responding.';
    case 'crashed':
      return 'Its process has ended: its host is up and refuses connections.';
    case 'unreachable':
      return cause.kind === 'lossy'
        ? 'It responds, but most of its heartbeats are being lost.'
        : `It has sent no heartbeat for ${formatDuration(now.silenceMs)}, and no probe reached it.`;
    case 'late':
      return `It has sent no heartbeat for ${formatDuration(now.silenceMs)}, and is being probed.`;
    case 'alive':
    case 'overloaded':
      return 'It was suspected, and is responding again.';
    case 'left':
    case 'replaced':
    case 'evicted':
      return `It was suspected; now ${EVIDENCE_LABELS[now.class]}.`;
  }
}

/** Whether the last verdict caused the current status; an action or a restart may have superseded it. */
export function isVerdictAgreed(why: Why): boolean {
  const { lastVerdict, status, changedAtUnixMs } = why;
  if (lastVerdict?.status !== status || lastVerdict.atUnixMs !== changedAtUnixMs) return false;
  return reasonOf(lastVerdict).kind === reasonOf(why).kind;
}

export const NO_LAST_WORDS =
  'No exit reason has reached Muster, which is typical of a kill by a signal such as SIGKILL.';

function down(why: Why): string {
  const { marks, marked } = why;
  const reason = reasonOf(why);
  const damped = marks.includes('damped') ? ` ${markSentence('damped', marked)}` : '';
  const isUnexplained = causeOf(reason).kind === 'ended' && exitOf(reason) === undefined && why.checks === undefined;
  return `${briefly({ ...why, marks: [] }, 0)}${isUnexplained ? ` ${NO_LAST_WORDS}` : ''}${damped}`;
}

/** What would make it better or worse, most likely first. */
export function whatWouldChange(why: Why, reader: Reader): string[] {
  const { marks } = why;
  if (isLeaderless(why)) return ['Its state can change again once a majority of the coordinators is running.'];
  if (why.isUnknown)
    return ['Its state is known again with its next heartbeat, or once the coordinator has caught up.'];
  const lines = [...recoveryLines(why), ...statusLines(why, reader)];
  if (why.withheld !== '') lines.push(withheldLine(why));
  if (marks.includes('damped')) {
    const untilUnixMs = trustedAt(why);
    const when =
      untilUnixMs === null || untilUnixMs <= reader.nowUnixMs ? 'when' : `at about ${reader.clock(untilUnixMs)} if`;
    const steady = why.checks === undefined ? 'its heartbeats are steady' : 'its checks pass';
    lines.push(`It is back in service ${when} ${steady} and no failure follows.`);
  }
  if (why.forgetting !== undefined && why.forgetting !== null) lines.push(forgettingLine(why.forgetting, reader));
  return lines;
}

/** A damped member that is JOINING waits for its penalty to fade and for its admission, whichever takes longer. */
function trustedAt({ damping: { untilUnixMs }, admission }: Why): number | null {
  return admission === null || admission === undefined
    ? untilUnixMs
    : Math.max(untilUnixMs ?? 0, admission.notBeforeUnixMs);
}

const RECOVERIES: Readonly<Record<string, string>> = {
  check: 'It is back in service as soon as the check passes.',
  unreached: 'It is back in service as soon as a gateway can connect to it.',
  stuck: 'It recovers as soon as its consumer makes progress.',
  errors: 'It recovers as soon as its work succeeds again.',
  slow: 'It recovers as soon as it responds as fast as the others.',
};

function recoveryLines({ status, failing, checks }: Why): string[] {
  // A checked member begins as failing, and has nothing to recover from.
  if (status === 'JOINING' && checks !== undefined) return [];
  const line = failing === undefined ? undefined : RECOVERIES[failing.cause];
  if (line !== undefined) return [line];
  return status === 'DEGRADED' ? [`It is HEALTHY again once its health score reaches ${WELL_FROM}.`] : [];
}

function statusLines(why: Why, { nowUnixMs, clock }: Reader): string[] {
  const { status, now, admission, marks } = why;
  const reason = reasonOf(why);
  if (why.checks !== undefined) {
    const readyUnixMs = trustedAt(why) ?? 0;
    return checkedLines(why, causeOf(reason).kind === 'ordered', readyUnixMs > nowUnixMs ? clock(readyUnixMs) : null);
  }
  switch (status) {
    case 'HEALTHY':
    case 'DEGRADED':
      return now === null
        ? []
        : [
            `It becomes SUSPECT after ${formatDuration(now.suspectAfterMs)} without a heartbeat, and DOWN ${now.lane === 'open' ? 'at once if its process ends' : 'when probes show that its process has ended'}.`,
          ];
    case 'JOINING':
      return [
        admissionLine(admission ? { ...admission, notBeforeUnixMs: trustedAt(why) ?? 0 } : null, { nowUnixMs, clock }),
      ];
    case 'SUSPECT':
      return ['One heartbeat or one answered probe clears the suspicion.', endOf(now)];
    case 'DOWN':
      if (now?.class === 'evicted' || causeOf(reason).kind === 'ordered')
        return ['It joins again only after a restart.'];
      return causeOf(reason).kind === 'ended'
        ? ['It joins again as soon as it is started.']
        : [
            `It joins again as soon as it is restarted; the same process comes back ${marks.includes('damped') ? 'once it is no longer damped' : 'with its next heartbeat'}.`,
          ];
    case 'LEAVING':
      return ['It is LEFT when it has finished its work.'];
    case 'LEFT':
      return ['It joins again when it is started.'];
  }
}

/** Says when a suspect will be declared DOWN. */
function endOf(now: Evidence | null): string {
  if (now?.class === 'stalled' || now?.class === 'hung')
    return 'It becomes DOWN if it stays unresponsive for too long.';
  const leftMs = now === null ? 0 : now.givenUpAfterMs - now.silenceMs;
  return `It becomes DOWN when other members cannot reach it either${leftMs > 0 ? `, in ${formatSeconds(leftMs)} at the latest` : ''}.`;
}

function admissionLine(
  admission: NonNullable<Why['admission']> | null,
  { nowUnixMs, clock }: Pick<Reader, 'nowUnixMs' | 'clock'>,
): string {
  if (admission === null) return 'It becomes HEALTHY when its heartbeats have been steady for a while.';
  const leftMs = admission.notBeforeUnixMs - nowUnixMs;
  if (leftMs <= 0) return `It becomes HEALTHY after ${formatCount(admission.beats, 'heartbeat')} in a row.`;
  return `It becomes HEALTHY at ${clock(admission.notBeforeUnixMs)}, in ${formatSeconds(leftMs)}, if its heartbeats stay steady.`;
}

const WITHHELD: Readonly<Record<string, string>> = {
  blind: 'this coordinator gets no heartbeats from that part of the cluster',
  brake: 'many members stopped sending heartbeats at once',
  damped: 'it failed too often recently',
  follower: 'another coordinator is the leader',
  refused: 'the coordinators rejected the change',
};

function withheldLine({ withheld, withheldFacts }: Why): string {
  const { cause = '', detail = withheld } = withheldFacts ?? {};
  const meaning = WITHHELD[cause];
  return `No decision yet${meaning === undefined ? '' : `, because ${meaning}`}: ${withStop(detail)}`;
}

/** When a DOWN or LEFT member is dropped from the list. */
function forgettingLine({ atUnixMs, others }: NonNullable<Why['forgetting']>, { nowUnixMs, clock }: Reader): string {
  const when = `It disappears from the list at ${clock(atUnixMs)}, in ${formatSeconds(atUnixMs - nowUnixMs)}`;
  if (others === null) return `${when}.`;
  const { needed, healthy } = others;
  return healthy >= needed
    ? `${when}: it was replaced, as its service has ${formatCount(healthy, 'HEALTHY member')} and had ${needed} before.`
    : `${when}, or sooner when its service has ${formatCount(needed, 'HEALTHY member')} again (now ${healthy}).`;
}

/** Suggested actions, most useful first; empty for a healthy member. `splitAdvice` finds the commands in them. */
export function whatToDo(why: Why, reader: Reader): string[] {
  const { nodeId, marks, status } = why;
  const lines = isLeaderless(why) ? ['Start the missing coordinators.'] : remedies(why);
  if (why.doubled?.isLive === true) lines.unshift('Two processes use this node id: give each its own node.id.');
  const isGone = status === 'DOWN' || status === 'LEFT';
  if (why.excluded && !isGone) lines.unshift(exclusionRemedy(why.excluded, reader.formatAction?.('adopt', nodeId)));
  if (reader.formatAction === undefined) return lines;
  // Draining ends with the process; a cordon is for the next one as well.
  if (marks.includes('cordoned') || (marks.includes('draining') && !isGone))
    lines.push(`To send it requests again: ${asCommand(reader.formatAction('uncordon', nodeId))}`);
  if (isGone) lines.push(`To remove it from the list now: ${asCommand(reader.formatAction('forget', nodeId))}`);
  return lines;
}

/** What advice rests on. A member's record has all but the observations. */
type Advised = Pick<Why, 'status' | 'reason' | 'reasonFacts' | 'marks' | 'failing'> &
  Partial<Pick<Why, 'now' | 'brake'>>;

/** What to do about the state of a member; empty if nothing is known to help. */
export function remedies(why: Advised): string[] {
  const { status, now, marks, brake = '' } = why;
  const cause = causeOf(reasonOf(why));
  const isBlocked = now?.class === 'stalled' || now?.class === 'hung' || cause.kind === 'frozen';
  if (status === 'DEGRADED' || (why.failing !== undefined && status !== 'SUSPECT')) return degradedRemedies(why, cause);
  if (status !== 'SUSPECT' && status !== 'DOWN') return marks.includes('damped') ? [ASK_SUPERVISOR] : [];
  if (brake !== '')
    return [
      'Many members stopped sending heartbeats together: check what they share, such as a network, a host or power.',
    ];
  if (isBlocked)
    return [
      'Check what is blocking it: a long computation, a synchronous call, or a paused process or host. Restart it if it does not recover.',
    ];
  if (cause.kind === 'ended') return [crashRemedy(exitOf(reasonOf(why)))];
  if (cause.kind === 'ordered') return ['Restart it when it should join again.'];
  return ['Check that its host is up, and reachable over the network.'];
}

function crashRemedy(exit: Exit | undefined): string {
  if (exit === undefined) return `${RESTART} ${ASK_SUPERVISOR}`;
  const isOfHeap = exit.kind === 'memory-growth' || (exit.kind === 'near-limit' && exit.limit.resource === 'heap');
  return isOfHeap && exit.hasEnded
    ? `Check for a memory leak, or raise --max-old-space-size. ${RESTART}`
    : `Fix the cause of the crash. ${RESTART}`;
}

const RESTART = 'Restart it if that does not happen automatically.';

/** Names no command, because each would need the name of a pod, container or unit, which is not known here. */
export const ASK_SUPERVISOR =
  "Check why it exited, in the pod's events, the container's exit code or the system journal.";

function degradedRemedies({ now, failing }: Advised, cause: Cause): string[] {
  const by = now?.unreachedBy ?? [];
  if (failing === undefined ? cause.kind === 'unserved' || by.length > 0 : failing.cause === 'unreached')
    return [
      by.some(({ why }) => why === 'refused')
        ? 'Nothing is listening at its address: start its server, or correct its httpUrl.'
        : `Check that its address can be reached from ${by.length === 0 ? 'the gateways' : formatNames(by.map((one) => one.by))}.`,
    ];
  const agreed = cause.kind === 'score' ? (cause.fault ?? cause.symptom) : undefined;
  const weakness = failing === undefined ? agreed : faultDetailOf(failing);
  const remedy = weakness && remedyFor(weakness);
  return remedy === undefined ? [] : [remedy];
}

function remedyFor(weakness: FaultDetail | Symptom): string | undefined {
  if (weakness.kind === 'stuck') return adviseOnVerdict(weakness.verdict);
  // A score term alone says less than a mark, which compares the member with the others.
  if (weakness.kind === 'errors' && 'reading' in weakness) return 'Check its logs and its dependencies.';
  return REMEDIES[weakness.kind];
}

const LONG_WORK = 'Check this service for long synchronous work.';
const REMEDIES: Partial<Record<(FaultDetail | Symptom)['kind'], string>> = {
  check: 'Check the dependency that the failing health check tests.',
  errors: 'Check its logs and the services that it calls. If the other members are failing too, check what they share.',
  slow: 'Check what it is waiting for, and how it differs from the other members.',
  hostCpu: 'Check what else is using the CPU of its host, or move it to another host.',
  cpu: 'Scale this service out, or check what is using the CPU.',
  memory: 'Raise its memory limit, or check for a memory leak.',
  eventLoop: LONG_WORK,
  moving: LONG_WORK,
};

/** The state in a heading: `ledger-2 is suspected`. */
export function titleOf(why: Pick<Why, 'nodeId' | 'status' | 'marks' | 'isUnknown' | 'excluded'>): string {
  if (stateOf(why) === 'unknown') return `The state of ${why.nodeId} is unknown`;
  return why.status === 'LEFT' ? `${why.nodeId} has left` : `${why.nodeId} is ${stateOf(why)}`;
}

export const doubtSentence = (why: Pick<Why, 'doubt'>): string =>
  why.doubt === '' ? '' : `This coordinator's view may be incomplete: ${withStop(why.doubt)}`;
