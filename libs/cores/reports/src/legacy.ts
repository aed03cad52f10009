/**
 * Agents up to 1.1 send no class of a failure, and nothing that links it. This guesses both from its text.
 * It is frozen: a new kind of failure is classified in the agent.
 */
import type { FailureClass, Failures } from '@muster/contracts';

const WAITED = /^(?:hung|abandoned|504|57014) |time(?:d )?out|ETIMEDOUT|ECONNABORTED|DEADLINE_EXCEEDED/i;
const CONNECTION_LOST =
  /\bE(?:CONN[A-Z]+|PIPE|NOTFOUND|AI_AGAIN|TIMEDOUT|(?:HOST|NET)UNREACH)\b|fetch failed|socket hang up|terminating connection|connection (?:is |was )?(?:terminated|closed|lost|refused|error|timeout)|database system is|MaxRetriesPerRequest/i;
const CLASSES: readonly (readonly [RegExp, FailureClass])[] = [
  [/^(?!50[234] )\S+ (?:Type|Reference|Range|Syntax)Error(?:$|: (?!fetch failed|terminated))/, 'bug'],
  [/^(?:28\w{3}|NOAUTH|WRONGPASS) /, 'auth'],
  [/^53300 /, 'overload'],
  [WAITED, 'timeout'],
  [CONNECTION_LOST, 'connect'],
  [/^50[234] |status(?: code)? 5\d\d|UNAVAILABLE|TypeError: terminated|[Bb]reaker|[Cc]ircuit/, 'remote'],
];

type Failure = Pick<Failures, 'class' | 'code' | 'error'>;

/** What rules may read of a failure. */
export const codesOf = ({ class: known, code, error = '' }: Failure): string => `${code} ${known ? '' : error}`;

/** A class that this release does not know matches no rule. */
export const classOf = (failure: Failure): FailureClass =>
  (failure.class as FailureClass | undefined) ?? CLASSES.find(([one]) => one.test(codesOf(failure)))?.[1] ?? 'other';

export const isConnectionLost = (text = ''): boolean => CONNECTION_LOST.test(text);

/** Whether the text contains the error with which the calls fail. */
export const quotes = (text: string | undefined, failures: Failures | undefined): boolean =>
  text !== undefined &&
  failures?.error !== undefined &&
  failures.error.includes(': ') &&
  text.includes(failures.error.slice(failures.error.indexOf(': ') + 2));
