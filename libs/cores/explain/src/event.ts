/** What happened, as a line of history. */
import type { BrakeStep, Reason, TrendEvent } from '@muster/contracts';
import {
  exitOf,
  formatDuration,
  formatExit,
  formatReason,
  formatWeakness,
  formatZone,
  IT,
  plain,
  reasonOf,
  type Subject,
  THEY,
  updateOf,
  withStop,
} from '@muster/wording';
import { causeOf } from './cause.js';
import { brakeTitle } from './many.js';

export type ToldChange = Pick<TrendEvent, 'from' | 'to' | 'reason' | 'reasonFacts' | 'update' | 'updateFacts'>;

/** A change of one member, without its name: `its process has ended`, `drained by ada: new kernel`. */
export function happened(change: ToldChange, subject: Subject = IT): string {
  const [{ from, to }, reason, update] = [change, reasonOf(change), updateOf(change)];
  if (update !== undefined) return formatBriefly(update, subject);
  if (to === 'HEALTHY' && from === 'DEGRADED') return 'recovered';
  const [{ kind }, exit] = [causeOf(reason), exitOf(reason)];
  const text =
    to === 'DOWN' && kind === 'frozen'
      ? `${subject.form('its process was', 'their processes were')} unresponsive for too long`
      : formatBriefly(reason, subject);
  if (exit === undefined) return text;
  return kind === 'ended' ? formatExit(exit, subject) : `${text}; ${formatExit(exit, subject)}`;
}

/** The plural form of `happened`. */
export const happenedTogether = (change: ToldChange): string => happened(change, THEY);

/** A reason without the evidence behind it: `its process has ended`, `sends heartbeats again`. */
export function formatBriefly(reason: Reason, subject: Subject = IT): string {
  const { its, form } = subject;
  const cause = causeOf(reason);
  switch (cause.kind) {
    case 'ended':
      return `${form('its process has', 'their processes have')} ended`;
    case 'frozen':
      return cause.forMs === null
        ? `${form('its process is', 'their processes are')} not responding`
        : `${form('its event loop has', 'their event loops have')} been blocked for ${formatDuration(cause.forMs)}`;
    case 'silent':
      return `no heartbeat for ${formatDuration(cause.forMs)}`;
    case 'lossy':
      return `most of ${its} heartbeats are being lost`;
    case 'score':
      return plain(formatWeakness(cause, subject) || formatReason(reason));
    case 'ordered':
    case 'unserved':
    case 'other':
      return formatRoutine(reason, subject) ?? plain(formatReason(reason, subject));
  }
}

/** The arrivals and departures that a line of history tells in fewer words than a record. */
function formatRoutine(reason: Reason, { its, form }: Subject): string | undefined {
  const { kind } = reason;
  if (kind === 'first-heartbeat') return form('a new member', 'new members');
  if (kind === 'returned')
    return reason.after === 'LEFT' ? 'started again' : `started again after ${form('it was', 'they were')} down`;
  if (kind === 'restarted-unannounced') return 'restarted without leaving';
  if (kind === 'responsive' && reason.to === 'probes') return `${form('responds', 'respond')} again`;
  if (kind === 'left' || kind === 'shut-down') return 'shut down';
  if (kind === 'killed') return `ignored a request to stop, and ${form('was', 'were')} killed`;
  return kind === 'steady' || kind === 'stable' ? `${its} heartbeats are steady` : undefined;
}

/** What happened to a brake. */
export function brakeHappened(step: BrakeStep, brake: Parameters<typeof brakeTitle>[0], reason?: Reason): string {
  const why = reason === undefined ? '.' : `: ${withStop(formatReason(reason))}`;
  switch (step) {
    case 'engaged':
      return `${brakeTitle(brake)} None of them is marked down for missing heartbeats alone.`;
    case 'grown':
      return `More members of ${formatZone(brake.zone)} stopped sending heartbeats${why}`;
    case 'released':
      return `Members of ${formatZone(brake.zone)} can be marked down again${why}`;
  }
}
