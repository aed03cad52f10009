import { tlsFault } from './tls-fault.js';

/** Why a connection failed, never empty. Checks the shape, because system errors may come from another realm. */
export function connectionFault(error: unknown): string {
  const { errors, message, code } = error as { errors?: unknown; message?: string; code?: string };
  // When all addresses of a name fail, the error that gathers their errors has no message.
  if (Array.isArray(errors) && errors.length > 0) return errors.map(connectionFault).join('; ');
  return tlsFault(error) ?? (message || code || 'no connection');
}
