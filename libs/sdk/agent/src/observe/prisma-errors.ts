/** Prisma replaces the error of a driver by a description of it. This finds the error again. */
import { type Fields, fieldsOf } from '../hooks/guards.js';

const KEPT_MAX = 16;
/** A description has the message of the server, or else one of these kinds. */
const CODES_BY_KIND = new Map<unknown, readonly unknown[]>([
  ['DatabaseNotReachable', ['ENOTFOUND', 'ECONNREFUSED']],
  ['ConnectionClosed', ['ECONNRESET']],
  ['SocketTimeout', ['ETIMEDOUT']],
]);
/** The newest first. They are held weakly, because an error may have the values of its query. */
const kept: WeakRef<Fields>[] = [];

export function keepForPrisma(error: unknown): void {
  if (kept.unshift(new WeakRef(fieldsOf(error))) > KEPT_MAX) kept.pop();
}

export function causeBehindPrisma(error: Fields): Fields | undefined {
  const ofAdapter = error.name === 'DriverAdapterError' ? error : fieldsOf(error.meta).driverAdapterError;
  if (ofAdapter === undefined) return undefined;
  const { kind, originalMessage } = fieldsOf(fieldsOf(ofAdapter).cause);
  const isDescribed = ({ code, message, sqlMessage = message }: Fields): unknown =>
    originalMessage === undefined ? CODES_BY_KIND.get(kind)?.includes(code) : sqlMessage === originalMessage;
  return kept.map((one) => fieldsOf(one.deref())).find(isDescribed);
}
