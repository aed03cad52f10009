/**
 * Lets a few queries run at once, and the others wait in order. That bounds the memory of their results. It also keeps
 * queries from taking all connections, which would fail the writers and make the database count as down.
 */
import { AppError } from '@muster/service-host';

const WAITING_MAX = 256;

export const queriesExhausted = (): AppError =>
  new AppError('QUERIES_EXHAUSTED', 'this consumer is busy with other queries: try again shortly', { statusCode: 503 });

export class QueryQueue {
  private running = 0;
  private readonly waiting = new Set<() => void>();

  constructor(
    private readonly runningMax: number,
    private readonly waitMsMax: number,
  ) {}

  async run<T>(query: () => Promise<T>): Promise<T> {
    if (this.running < this.runningMax) this.running++;
    else await this.turn();
    try {
      return await query();
    } finally {
      const [next] = this.waiting;
      if (next === undefined) this.running--;
      else next();
    }
  }

  private turn(): Promise<void> {
    if (this.waiting.size >= WAITING_MAX) return Promise.reject(queriesExhausted());
    return new Promise((resolve, reject) => {
      const begin = (): void => {
        clearTimeout(deadline);
        this.waiting.delete(begin);
        resolve();
      };
      const deadline = setTimeout(() => {
        this.waiting.delete(begin);
        reject(queriesExhausted());
      }, this.waitMsMax);
      this.waiting.add(begin);
    });
  }
}
