/** What a silence does, in the words that the page and the command line share. */
import type { ClusterProblems, Silence, SilenceResult } from '@muster/contracts';

const isAlertmanager = (receiver: string): boolean => /(?:^|\/)alertmanager(?:-\d+)?$/.test(receiver);
const isPagerDuty = (receiver: string): boolean => /(?:^|\/)pagerduty$/.test(receiver);

const ALERTMANAGER_REPEATS = 'keeps repeating the alert by its own repeat_interval: silence it there to stop that.';

/** The names of the configured receivers, without the check that is only told that Muster is alive. */
export const listReceiverNames = ({ receivers }: Pick<ClusterProblems, 'receivers'>): string[] =>
  (receivers ?? []).map(({ name }) => name).filter((name) => name !== 'alive');

/** What an acknowledgement does at the receivers with these names. */
export function describeAcknowledgement(receivers: readonly string[]): string[] {
  if (receivers.length === 0) return ['No receiver is configured, so it is only shown with the problem.'];
  const isReminded = (receiver: string): boolean => !isAlertmanager(receiver) && !isPagerDuty(receiver);
  const subject = receivers.every(isReminded) ? 'Its receivers' : 'Its other receivers';
  const sentences = [];
  if (receivers.some(isPagerDuty))
    sentences.push(
      'PagerDuty stops escalating, until its acknowledgement timeout if one is set. It gets neither your name nor your note.',
    );
  if (receivers.some(isAlertmanager))
    sentences.push(`Alertmanager gets your name and note in the description, but ${ALERTMANAGER_REPEATS}`);
  if (receivers.some(isReminded))
    sentences.push(`${subject} are told that you have acknowledged it, and get no more reminders.`);
  return sentences;
}

/** What the receivers that have already got a problem go on doing after it is muted, expected or in maintenance. */
export function describeSentAlerts(receivers: readonly string[] = []): string[] {
  const sentences = [];
  if (receivers.some(isPagerDuty))
    sentences.push('PagerDuty already has it, and keeps escalating unless it is acknowledged.');
  if (receivers.some(isAlertmanager)) sentences.push(`Alertmanager already has it, and ${ALERTMANAGER_REPEATS}`);
  return sentences;
}

/** Names the other silences that hold besides one that has begun or ended, and says how long they last together. */
export function describeOverlap(
  { silence, overlapping = [], coveredUntilUnixMs }: SilenceResult,
  formatTime: (unixMs: number) => string,
): string[] {
  if (overlapping.length === 0) return [];
  const describe = ({ id, by, reason }: Silence): string => `${id} by ${by}${reason && ` (${reason})`}`;
  const [first, ...more] = overlapping.slice(0, 3).map(describe);
  const rest = overlapping.length > 3 ? [`${overlapping.length - 3} more`] : [];
  const others =
    more.length === 0
      ? `Another silence applies: ${first}`
      : `Other silences apply: ${[first, ...more, ...rest].join(', ')}`;
  const subject = silence.hosts ?? silence.symptom?.title ?? silence.key;
  const end = coveredUntilUnixMs === undefined ? 'it gets worse' : formatTime(coveredUntilUnixMs);
  return [`${others}. So ${silence.symptom ? `'${subject}'` : subject} is covered until ${end}.`];
}
