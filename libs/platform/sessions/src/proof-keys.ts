/** The keys that sign proofs. They are random, shared through the store, and cached for its outages. */
import { randomBytes } from 'node:crypto';
import type { SharedStore } from '@muster/shared-store';
import { isMap } from './core/record.js';

export interface ProofKey {
  readonly id: string;
  readonly secret: string;
  readonly sinceUnixMs: number;
}

const ENTRY = 'proof-keys';
/** A new key is created daily. The newest `KEYS_MAX` keys verify proofs. */
const ROTATE_MS = 24 * 3_600_000;
const KEYS_MAX = 3;
/** How often each process asks for new keys. */
const REFRESH_MS = 60_000;
const RETRY_MS = 2000;
/** A younger key may be unknown to some processes, so its predecessor still signs. */
const SETTLED_MS = 2 * REFRESH_MS;
const ATTEMPTS_MAX = 5;

export class ProofKeys {
  /** The newest first. */
  private keys: readonly ProofKey[] = [];
  private timer: NodeJS.Timeout | null = null;
  private isClosed = false;

  constructor(
    private readonly store: SharedStore,
    private readonly nowUnixMs: () => number,
  ) {}

  /** Loads the keys and refreshes them periodically. Never rejects. */
  async start(): Promise<void> {
    const isLearnt = await this.refresh().then(
      () => true,
      () => false,
    );
    if (this.isClosed) return;
    this.timer = setTimeout(() => void this.start(), isLearnt ? REFRESH_MS : RETRY_MS).unref();
  }

  close(): void {
    this.isClosed = true;
    if (this.timer !== null) clearTimeout(this.timer);
  }

  /** Loads the keys now if there are none yet. Call it when the store has just answered. Never rejects. */
  async learn(): Promise<void> {
    if (this.keys.length === 0) await this.refresh().catch(() => undefined);
  }

  /** The key to sign with; undefined until the store has been reached. */
  signing(): ProofKey | undefined {
    const nowUnixMs = this.nowUnixMs();
    return this.keys.find(({ sinceUnixMs }) => nowUnixMs - sinceUnixMs >= SETTLED_MS) ?? this.keys.at(-1);
  }

  withId(id: string): ProofKey | undefined {
    return this.keys.find((key) => key.id === id);
  }

  private async refresh(): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const held = await this.store.get(ENTRY);
      const keys = held === undefined ? [] : keysIn(held.value);
      const nowUnixMs = this.nowUnixMs();
      const newest = keys[0];
      if (newest !== undefined && nowUnixMs - newest.sinceUnixMs < ROTATE_MS) {
        this.keys = keys;
        return;
      }
      const key = { id: draw(6), secret: draw(32), sinceUnixMs: nowUnixMs };
      const renewed = [key, ...keys].slice(0, KEYS_MAX);
      const options = { expected: held?.version ?? null, ttlMs: ROTATE_MS * KEYS_MAX };
      if ((await this.store.put(ENTRY, JSON.stringify(renewed), options)) === undefined) continue;
      this.keys = renewed;
      return;
    }
  }
}

const draw = (bytes: number): string => randomBytes(bytes).toString('base64url');

function keysIn(text: string): ProofKey[] {
  const keys = JSON.parse(text) as unknown;
  return Array.isArray(keys)
    ? keys.filter(
        (key): key is ProofKey =>
          isMap(key) &&
          typeof key['id'] === 'string' &&
          typeof key['secret'] === 'string' &&
          typeof key['sinceUnixMs'] === 'number',
      )
    : [];
}
