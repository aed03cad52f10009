/**
 * Checks linearizability: index order across all registers, and values per register. To save memory, pass a long
 * history in pieces, cut where no operation is open. The verdict is the same as for the whole.
 */
import { IndexOrder } from './index-order.js';
import type { Linearizability, Operation } from './operation.js';
import { RegisterCheck } from './register-check.js';

export class HistoryCheck {
  private readonly order = new IndexOrder();
  private readonly registers = new Map<string, RegisterCheck>();

  /** `initial`: what every register held before the history began. */
  constructor(private readonly initial: string | null = null) {}

  /**
   * Checks the next piece, which must take effect after all replies of earlier pieces. Writes with a lost reply are
   * exempt: pass each once, in the piece where it began or where it was found in the log. Unusable after a violation.
   */
  take(operations: readonly Operation[]): Linearizability {
    const outOfOrder = this.order.take(operations);
    if (outOfOrder !== null) return outOfOrder;
    for (const [key, piece] of Map.groupBy(operations, (operation) => operation.key)) {
      const found = this.register(key).take(piece);
      if (found !== null) return found;
    }
    return { kind: 'linearizable', operations: operations.length };
  }

  private register(key: string): RegisterCheck {
    const known = this.registers.get(key) ?? new RegisterCheck(this.initial);
    this.registers.set(key, known);
    return known;
  }
}

/** Checks a complete history. */
export function checkLinearizable(history: readonly Operation[], initial: string | null = null): Linearizability {
  return new HistoryCheck(initial).take(history);
}
