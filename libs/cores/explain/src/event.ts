/** What happened, as a line of history. */
import type { BrakeStep, MemberStatus } from '@muster/contracts';
import { formatZone, withStop } from '@muster/wording';
import { causeOf, BY_OPERATOR, formatReason } from './cause.js';
import { lastWordsIn } from './last-words.js';
import { brakeTitle } from './many.js';
import { rewordStored } from './stored-text.js';

/** A change of one member, without its name: `its process has ended`, `drained by ada: new kernel`. */
export function happened(change: {
  readonly from: MemberStatus | null;
  readonly to: MemberStatus;
  /** The reason for the member's status. */
  readonly reason: string;
  /** Set if something other than the status changed. */
  readonly update?: string | undefined;
}): string {
  const { from, to, reason, update } = change;
  if (update !== undefined) return formatReason(update);
  if (to === 'HEALTHY' && from === 'DEGRADED') return 'recovered';
  const [{ kind }, lastWords] = [causeOf(reason), rewordStored(lastWordsIn(reason))];
  const text = to === 'DOWN' && kind === 'frozen' ? 'its process was unresponsive for too long' : formatReason(reason);
  return lastWords === '' ? text : kind === 'ended' ? lastWords : `${text}; ${lastWords}`;
}

/** The plural form of `happened`. Text written by users stays unchanged. */
export function happenedTogether(change: Parameters<typeof happened>[0]): string {
  const text = happened(change);
  if (BY_OPERATOR.test(text)) return text;
  return PLURAL.reduce((so, [one, many]) => so.replace(one, many), text);
}

const PLURAL: ReadonlyArray<readonly [RegExp, string]> = [
  [/^a new member$/, 'new members'],
  [/^its process has ended$/, 'their processes have ended'],
  [/^its process is/, 'their processes are'],
  [/^its process was/, 'their processes were'],
  [/^its event loop has/, 'their event loops have'],
  [/^its event loop is/, 'their event loops are'],
  [/^its event loop lags/, 'their event loops lag'],
  [/^its CPU is/, 'their CPUs are'],
  [/^it uses (\S+) of its/, 'they use $1 of their'],
  [/^it fails the check/, 'they fail the check'],
  [/^it (crashed|exited|reached|returned|took)/, 'they $1'],
  [/^it was killed/, 'they were killed'],
  [/^it passes its/, 'they pass their'],
  [/^answers its/, 'answer their'],
  [/^it has recovered/, 'they have recovered'],
  [/^the CPU of its host is/, 'the CPUs of their hosts are'],
  [/^its /, 'their '],
  [/^(\S+|most|many) of its /, '$1 of their '],
  [/^is /, 'are '],
  [/^was marked down, and sends/, 'were marked down, and send'],
  [/^sends /, 'send '],
  [/^responds /, 'respond '],
  [/after it was down$/, 'after they were down'],
];

/** What happened to a brake. */
export function brakeHappened(step: BrakeStep, brake: Parameters<typeof brakeTitle>[0], reason: string): string {
  const why = reason === '' ? '.' : `: ${withStop(rewordStored(reason))}`;
  switch (step) {
    case 'engaged':
      return `${brakeTitle(brake)} None of them is marked down for missing heartbeats alone.`;
    case 'grown':
      return `More members of ${formatZone(brake.zone)} stopped sending heartbeats${why}`;
    case 'released':
      return `Members of ${formatZone(brake.zone)} can be marked down again${why}`;
  }
}
