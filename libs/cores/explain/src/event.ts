/** What happened, as a line of history. */
import type { BrakeStep, MemberStatus } from '@muster/contracts';
import { causeOf, BY_OPERATOR, formatReason } from './cause.js';
import { lastWordsIn } from './last-words.js';
import { brakeTitle } from './many.js';
import { formatZone, withStop } from './format.js';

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
  if (to === 'HEALTHY' && from === 'DEGRADED') return 'runs well again';
  const [{ kind }, lastWords] = [causeOf(reason), lastWordsIn(reason)];
  const text = to === 'DOWN' && kind === 'frozen' ? 'its process did not respond for too long' : formatReason(reason);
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
  [/^its process does not/, 'their processes do not'],
  [/^its process did/, 'their processes did'],
  [/^its event loop has/, 'their event loops have'],
  [/^its event loop is/, 'their event loops are'],
  [/^its CPU is/, 'their CPUs are'],
  [/^it uses (\S+) of its/, 'they use $1 of their'],
  [/^it fails the check/, 'they fail the check'],
  [/^it (ended|exited|reached)/, 'they $1'],
  [/^it passes its/, 'they pass their'],
  [/^answers its/, 'answer their'],
  [/^it does its job/, 'they do their job'],
  [/^the CPU of its host is/, 'the CPUs of their hosts are'],
  [/^its /, 'their '],
  [/^(\S+|most|many) of its /, '$1 of their '],
  [/^runs /, 'run '],
  [/^is /, 'are '],
  [/^was taken for dead, and sends/, 'were taken for dead, and send'],
  [/^sends /, 'send '],
  [/^responds /, 'respond '],
  [/after it was down$/, 'after they were down'],
];

/** What happened to a brake. */
export function brakeHappened(step: BrakeStep, brake: Parameters<typeof brakeTitle>[0], reason: string): string {
  const why = reason === '' ? '.' : `: ${withStop(reason)}`;
  switch (step) {
    case 'engaged':
      return `${brakeTitle(brake)} None of them is declared down for silence alone.`;
    case 'grown':
      return `More members of ${formatZone(brake.zone)} fell silent${why}`;
    case 'released':
      return `Members of ${formatZone(brake.zone)} are judged one by one again${why}`;
  }
}
