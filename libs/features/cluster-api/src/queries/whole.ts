/** Parses and validates integer query parameters. Pure. */
import { AppError } from '@muster/service-host';

/** Undefined if the parameter is missing or empty. */
export function wholeIn(
  url: string,
  name: string,
  { min, max = Number.MAX_SAFE_INTEGER }: { readonly min: number; readonly max?: number },
): number | undefined {
  const text = new URL(url, 'http://here').searchParams.get(name) ?? '';
  if (text === '') return undefined;
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw new AppError('QUERY_INVALID', `${name} is '${text.slice(0, 40)}': give a whole number from ${min} to ${max}`, {
    statusCode: 400,
  });
}
