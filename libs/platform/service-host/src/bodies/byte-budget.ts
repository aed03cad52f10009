/**
 * A number of bytes that requests share. A request that does not fit waits for a limited time.
 *
 * Small claims have a share of their own, so that large ones never delay an action or a sign-in. A claim that is larger
 * than its whole share is granted when it is alone.
 */
import type { Timers } from '@muster/base';
import { AppError } from '../app-error.js';

export interface ByteBudgetOptions {
  /** Claims up to this size are small. Bytes. */
  readonly smallBytes: number;
  /** Budget for all small claims together. Bytes. */
  readonly smallBytesMax: number;
  /** Budget for all other claims together. Bytes. */
  readonly largeBytesMax: number;
  /** Claims that may wait for each share. */
  readonly waitingMax: number;
  readonly waitMsMax: number;
  readonly timers: Pick<Timers, 'wakeAfter'>;
}

export interface Claim {
  /** Resolves when the bytes are granted. Rejects with `BODIES_EXHAUSTED`, also after an early `release`. */
  readonly granted: Promise<void>;
  readonly bytes: number;
  isGranted(): boolean;
  /** Corrects a granted claim to what was really needed. */
  resize(bytes: number): void;
  /** Gives the bytes back, or stops waiting. May be called more than once. */
  release(): void;
}

const GRANTED = Promise.resolve();

export class ByteBudget {
  private readonly small: Share;
  private readonly large: Share;

  constructor(private readonly options: ByteBudgetOptions) {
    this.small = new Share(options.smallBytesMax, options);
    this.large = new Share(options.largeBytesMax, options);
  }

  claim(bytes: number): Claim {
    return new ShareClaim(bytes <= this.options.smallBytes ? this.small : this.large, bytes);
  }

  get heldBytes(): number {
    return this.small.heldBytes + this.large.heldBytes;
  }

  get waiting(): number {
    return this.small.waiting.size + this.large.waiting.size;
  }
}

class Share {
  heldBytes = 0;
  /** In the order of arrival. */
  readonly waiting = new Set<ShareClaim>();

  constructor(
    private readonly bytesMax: number,
    readonly limits: Pick<ByteBudgetOptions, 'waitingMax' | 'waitMsMax' | 'timers'>,
  ) {}

  fits(bytes: number): boolean {
    return this.heldBytes === 0 || this.heldBytes + bytes <= this.bytesMax;
  }

  add(bytes: number): void {
    this.heldBytes += bytes;
    if (bytes < 0) for (const claim of this.waiting) claim.grantIfFits();
  }
}

class ShareClaim implements Claim {
  readonly granted: Promise<void> = GRANTED;
  private state: 'waiting' | 'granted' | 'released' = 'waiting';
  private settle: ((error?: Error) => void) | undefined;

  constructor(
    private readonly share: Share,
    public bytes: number,
  ) {
    if (this.grantIfFits()) return;
    this.granted = new Promise((resolve, reject) => {
      const deadline = share.limits.timers.wakeAfter(share.limits.waitMsMax, () => this.release());
      share.waiting.add(this);
      this.settle = (error) => {
        deadline.cancel();
        share.waiting.delete(this);
        // Deferred, so that the event loop turns between the work of two requests.
        if (error === undefined) setImmediate(resolve);
        else reject(error);
      };
    });
    if (share.waiting.size > share.limits.waitingMax) this.release();
  }

  grantIfFits(): boolean {
    if (!this.share.fits(this.bytes)) return false;
    this.state = 'granted';
    this.share.add(this.bytes);
    this.settle?.();
    return true;
  }

  isGranted(): boolean {
    return this.state === 'granted';
  }

  resize(bytes: number): void {
    if (this.state !== 'granted') return;
    const more = bytes - this.bytes;
    this.bytes = bytes;
    this.share.add(more);
  }

  release(): void {
    if (this.state === 'waiting') this.settle?.(exhausted());
    this.resize(0);
    this.state = 'released';
  }
}

const exhausted = (): AppError =>
  new AppError(
    'BODIES_EXHAUSTED',
    'too many request bodies are in memory, and nothing was done: try again in a second',
    {
      statusCode: 503,
    },
  );
