/**
 * Agents up to release 1.1 report neither the class of a failure nor the call that caused it, so this file guesses both
 * from the error text. Do not extend these guesses: a new kind of failure must be classified in the agent.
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

/**
 * Returns the text that patterns may be matched against. That is the code of the failure, followed by the error message
 * only if the agent has sent no class.
 */
export const buildMatchText = ({ class: reportedClass, code, error = '' }: Failure): string =>
  `${code} ${reportedClass ? '' : error}`;

/**
 * Returns the class that the agent has reported, or else a class guessed from the error text. An unknown class from a
 * newer agent is returned unchanged, and then matches no rule.
 */
export function classifyFailure(failure: Failure): FailureClass {
  return (failure.class as FailureClass | undefined) ?? guessClass(buildMatchText(failure));
}

function guessClass(text: string): FailureClass {
  const [, guessedClass = 'other'] = CLASSES.find(([pattern]) => pattern.test(text)) ?? [];
  return guessedClass;
}

export const isConnectionLost = (text = ''): boolean => CONNECTION_LOST.test(text);

/**
 * True if the text contains the error message of these failures. The name of the error, before the colon, is ignored.
 */
export function containsFailureMessage(text: string | undefined, failures: Failures | undefined): boolean {
  const error = failures?.error;
  if (text === undefined || error === undefined) return false;
  const separatorIndex = error.indexOf(': ');
  return separatorIndex >= 0 && text.includes(error.slice(separatorIndex + 2));
}
