/** What the failure of a request says about where it came from. */
import type { Failures } from '@muster/contracts';

type Failure = Pick<Failures, 'code' | 'error'>;

const WAITED = /^(?:hung|abandoned|504|57014) |time(?:d )?out|ETIMEDOUT|ECONNABORTED|DEADLINE_EXCEEDED/i;
const CONNECTION_LOST =
  /\bE(?:CONN[A-Z]+|PIPE|NOTFOUND|AI_AGAIN|TIMEDOUT|(?:HOST|NET)UNREACH)\b|fetch failed|socket hang up|terminating connection|connection (?:is |was )?(?:terminated|closed|lost|refused|error|timeout)|database system is|MaxRetriesPerRequest/i;
const PASSED_ON = /^50[234] |status(?: code)? 5\d\d|UNAVAILABLE|TypeError: terminated|[Bb]reaker|[Cc]ircuit/;
const BUG = /^(?:Type|Reference|Range|Syntax)Error: /;

export const errorTextOf = ({ code, error = '' }: Failure = { code: '' }): string => `${code} ${error}`;

export const isConnectionLost = (text: string): boolean => CONNECTION_LOST.test(text);
export const hasWaited = (failure: Failure): boolean => WAITED.test(errorTextOf(failure));
/** Whether the failure looks like that of an outgoing call. */
export const isPassedOn = (failure: Failure): boolean =>
  hasWaited(failure) || isConnectionLost(errorTextOf(failure)) || PASSED_ON.test(errorTextOf(failure));
/** An error that JavaScript raises for a mistake in the program. */
export const isBug = (failure: Failure): boolean => BUG.test(failure.error ?? '') && !isPassedOn(failure);
