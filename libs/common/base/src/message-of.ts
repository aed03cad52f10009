/**
 * The message of any thrown value, also of an error from another realm. An `AggregateError`, such as that for both
 * addresses of `localhost`, has none of its own, and that of `Promise.any` names no cause.
 */
export function messageOf(error: unknown): string {
  if (typeof error !== 'object' || error === null) return String(error);
  const { message, errors, code, name } = error as Readonly<Record<string, unknown>>;
  const hasOwn = typeof message === 'string' && message !== '';
  if (Array.isArray(errors) && errors.length > 0 && (name === 'AggregateError' || !hasOwn))
    return errors.map(messageOf).join('; ');
  if (hasOwn) return message;
  return [code, name].find((text) => typeof text === 'string') ?? 'no reason given';
}
