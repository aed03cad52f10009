/** An error that the application has caught. It came before the failure, and need not be its cause. */
import type { HandledError } from '@muster/contracts';

/** `after it logged TypeError: x is not a function, at rateOf (tax.ts:41)`. */
export function formatHandled({ source, error, at, isByTime }: HandledError): string {
  const [logged, called] = isByTime
    ? ['just after the process logged', 'just after a call of the process failed with']
    : ['after it logged', 'after a call failed with'];
  return `${source === 'cause' ? 'caused by' : source === 'call' ? called : logged} ${error}${at === undefined ? '' : `, at ${at}`}`;
}
