/**
 * The message of any thrown value, also of an error from another realm. An `AggregateError`, such as that for both
 * addresses of `localhost`, has none of its own.
 */
export function messageOf(error: unknown): string {
  if (typeof error !== 'object' || error === null) return String(error);
  const { message, errors, code, name } = error as Readonly<Record<string, unknown>>;
  if (typeof message === 'string' && message !== '') return message;
  if (Array.isArray(errors) && errors.length > 0) return errors.map(messageOf).join('; ');
  return [code, name].find((text) => typeof text === 'string') ?? 'no reason given';
}
