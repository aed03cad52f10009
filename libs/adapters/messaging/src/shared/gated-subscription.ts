/** A subscription that is a member of its group only while a gate is open, so that it holds nobody's partitions. */
import type { MessageBus, SubscribeOptions, Subscription, TopicPartition } from '@muster/contracts';
import type { Gate } from './gate.js';
import { deferred } from './signal.js';

export class GatedSubscription implements Subscription {
  readonly ready: Promise<void>;
  readonly #ready = deferred();
  readonly #following: Promise<void>;
  #inner: Subscription | null = null;
  #isPaused = false;
  #isClosing = false;

  constructor(
    private readonly gate: Gate,
    private readonly subscribe: MessageBus['subscribe'],
    private readonly options: SubscribeOptions,
  ) {
    this.ready = this.#ready.promise;
    this.#following = this.#follow();
  }

  assigned(): readonly TopicPartition[] {
    return this.#inner?.assigned() ?? [];
  }

  memberId(): string | null {
    return this.#inner?.memberId?.() ?? null;
  }

  lag(): number | null {
    return this.#inner?.lag() ?? null;
  }

  pause(): void {
    this.#isPaused = true;
    this.#inner?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#inner?.resume();
  }

  close(): Promise<void> {
    this.#isClosing = true;
    this.gate.changed.ring();
    return this.#following;
  }

  /** Never rejects. */
  async #follow(): Promise<void> {
    while (!this.#isClosing) {
      if (this.gate.isOpen) await this.#stayWhileOpen();
      else await this.gate.changed.wait();
    }
    this.#ready.resolve();
  }

  async #stayWhileOpen(): Promise<void> {
    // Subscribing fails only on a bus that was closed.
    const inner = await this.subscribe(this.options).catch(() => null);
    if (inner === null) return void (this.#isClosing = true);
    this.#inner = inner;
    if (this.#isPaused) inner.pause();
    void inner.ready.then(() => this.#ready.resolve());
    while (this.gate.isOpen && !this.#isClosing) await this.gate.changed.wait();
    await inner.close();
    this.#inner = null;
  }
}
