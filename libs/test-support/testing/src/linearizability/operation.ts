/** What clients did to a set of registers and what they were answered, as a history that can be checked. */

export interface Operation {
  readonly client: string;
  readonly key: string;
  readonly kind: 'write' | 'read';
  /** Written, or read; null for a register as it was in the beginning. */
  readonly value: string | null;
  /** When the request was sent, by a monotonic clock that all clients share. */
  readonly startMs: number;
  /**
   * Null without a reply: such a write may take effect at any later time, or never. Omit writes that certainly failed.
   */
  readonly endMs: number | null;
  /** The log index in the reply, or null. */
  readonly index: number | null;
}

/** `operations` contradict each other. The last one revealed the violation. */
export interface Violation {
  readonly kind: 'violation';
  readonly key: string;
  readonly reason: string;
  readonly operations: readonly Operation[];
}

export type Linearizability = { readonly kind: 'linearizable'; readonly operations: number } | Violation;

export type Answered = Operation & { readonly endMs: number };

export function isAnswered(operation: Operation): operation is Answered {
  return operation.endMs !== null;
}

export function formatOperation({ client, key, kind, value, startMs, endMs, index }: Operation): string {
  const when = `${startMs.toFixed(1)}..${endMs === null ? '?' : endMs.toFixed(1)} ms`;
  return `${client} ${kind === 'write' ? `wrote ${String(value)} to ${key}` : `read ${String(value)} from ${key}`} (${when}${index === null ? '' : `, index ${index}`})`;
}
