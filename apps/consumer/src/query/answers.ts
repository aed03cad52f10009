/** Turns invalid parameters and database faults into HTTP errors. */
import { AppError } from '@muster/service-host';
import { faultOf, reasonOf } from '../database/error-facts.js';
import { isOfDatabase } from '../database/open-database.js';
import type { Parsed } from './filters.js';

export function accepted<T>(parsed: Parsed<T>): T {
  if (parsed.kind === 'rejected') throw new AppError('QUERY_INVALID', parsed.reason, { statusCode: 400 });
  return parsed.value;
}

export const queryTimeout = (cause?: unknown): AppError =>
  new AppError('QUERY_TIMEOUT', 'the query took longer than database.statementTimeoutMs: narrow it by from and to', {
    statusCode: 503,
    cause,
  });

export async function answered<T>(reading: Promise<T>): Promise<T> {
  try {
    return await reading;
  } catch (cause) {
    if (cause instanceof AppError) throw cause;
    if (faultOf(cause) === 'timeout') throw queryTimeout(cause);
    if (isOfDatabase(cause) && faultOf(cause) === 'data')
      throw new AppError('QUERY_INVALID', `the database cannot take a value of this request: ${reasonOf(cause)}`, {
        statusCode: 400,
        cause,
      });
    throw new AppError('DATABASE_DOWN', `the database does not answer: ${reasonOf(cause)}; try again shortly`, {
      statusCode: 503,
      cause,
    });
  }
}
