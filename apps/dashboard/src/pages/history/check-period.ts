/** Lets the browser refuse a period or moment that the API would refuse in its own words. */
import { nowUnixMs } from '../../data/clock.js';

/** For a form with the time fields `from` and `to`, or `at`. */
export function checkPeriod(form: HTMLFormElement): void {
  const fieldOf = (name: string): HTMLInputElement | null => form.querySelector(`input[name=${name}]`);
  const start = fieldOf('from') ?? fieldOf('at');
  const [startUnixMs, endUnixMs] = [Date.parse(start?.value ?? ''), Date.parse(fieldOf('to')?.value ?? '')];
  if (startUnixMs > nowUnixMs()) start?.setCustomValidity('Choose a time in the past.');
  else start?.setCustomValidity(startUnixMs >= endUnixMs ? 'The period must begin before it ends.' : '');
}
