/** Turns failures of the shared backend into HTTP errors. */
import { messageOf } from '@muster/base';
import { AppError } from '@muster/service-host';

/** Runs `work`. Any error other than an `AppError` becomes 503 `BACKEND_DOWN`. */
export async function withBackend<T>(what: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof AppError) throw error;
    const reason = messageOf(error);
    throw new AppError('BACKEND_DOWN', `${what}: ${reason}. Try again in a second`, { statusCode: 503, cause: error });
  }
}
