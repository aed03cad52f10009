/** Ids of traces and spans. Random bytes are fetched in blocks, because every request needs an id. */
import { randomFillSync } from 'node:crypto';

const BLOCK_BYTES = 16_384;

export class RandomIds {
  private readonly bytes = Buffer.alloc(BLOCK_BYTES);
  private digits = '';
  private used = 0;

  traceId(): string {
    return this.take(32);
  }

  /**
   * A number in [0, 1) for the trace id that was just taken. The SDK's sampler records a trace if this is below its
   * ratio. It derives the number from the hex digits, which is much slower.
   */
  rankOfTraceId(): number {
    const end = this.used / 2;
    let folded = 0;
    for (let at = end - 16; at < end; at += 4) folded ^= this.bytes.readInt32BE(at);
    return (folded >>> 0) / 2 ** 32;
  }

  spanId(): string {
    return this.take(16);
  }

  private take(count: number): string {
    if (this.used + count > this.digits.length) {
      this.digits = randomFillSync(this.bytes).toString('hex');
      this.used = 0;
    }
    this.used += count;
    return this.digits.slice(this.used - count, this.used);
  }
}
