/** Ids of traces and spans. Random bytes are fetched in blocks, because every request needs an id. */
import { randomBytes } from 'node:crypto';

const BLOCK_BYTES = 16_384;

export class RandomIds {
  private digits = '';
  private used = 0;

  traceId(): string {
    return this.take(32);
  }

  spanId(): string {
    return this.take(16);
  }

  private take(count: number): string {
    if (this.used + count > this.digits.length) {
      this.digits = randomBytes(BLOCK_BYTES).toString('hex');
      this.used = 0;
    }
    this.used += count;
    return this.digits.slice(this.used - count, this.used);
  }
}
