/**
 * Last words are appended to the reason of a verdict, so that older readers still recognise the reason by its prefix.
 */
import { plain } from '@muster/wording';

const MARK = '; last words: ';
/** The limit in `memberRecordSchema`. */
const REASON_LENGTH_MAX = 512;

export const NO_LAST_WORDS =
  'No exit reason has reached Muster, which is typical of a kill by a signal such as SIGKILL.';

export function withLastWords(reason: string, lastWords: string): string {
  const text = reason + MARK + lastWords;
  return (text.length <= REASON_LENGTH_MAX ? text : `${text.slice(0, REASON_LENGTH_MAX - 1)}…`).toWellFormed();
}

export const withoutLastWords = (reason: string): string => reason.split(MARK, 1).join('');

/** Empty if the reason has none. */
export const lastWordsIn = (reason: string): string =>
  plain(reason.slice(withoutLastWords(reason).length + MARK.length));

/** Other last words are inferred from a last heartbeat. */
const OF_AN_EXIT = /^(?:it (?:ended on|exited with|was ended by|reached V8's)|the kernel killed it) /;

/** The process, its wrapper or Kubernetes has reported its end. */
export const hasReportedExit = (reason: string): boolean => OF_AN_EXIT.test(lastWordsIn(reason));
