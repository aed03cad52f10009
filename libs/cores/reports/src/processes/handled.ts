/**
 * This file describes an error that the application caught before a failure. The wording mostly says "after" rather
 * than "because", since the caught error need not be the cause of the failure.
 */
import type { HandledError } from '@muster/contracts';

/**
 * Formats a caught error as a clause, such as `after it logged TypeError: x is not a function, at rateOf (tax.ts:41)`.
 */
export function formatHandled(handled: HandledError): string {
  const location = handled.at === undefined ? '' : `, at ${handled.at}`;
  return `${chooseIntroduction(handled)} ${handled.error}${location}`;
}

function chooseIntroduction({ source, isByTime }: HandledError): string {
  if (source === 'cause') return 'caused by';
  if (source === 'call') return isByTime ? 'just after a call of the process failed with' : 'after a call failed with';
  return isByTime ? 'just after the process logged' : 'after it logged';
}
