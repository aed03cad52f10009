/** Checks client histories trial by trial, so that only the current one stays in memory. Prints violations at once. */
import type { HistoryPiece } from '@muster/test-cluster';
import { HistoryCheck } from '@muster/testing';
import { printLine } from '../progress.js';

export class Judge {
  /** Initially no member is cordoned. */
  private readonly check = new HistoryCheck('false');
  private broken = false;
  /** Operations that were answered. Count. */
  operations = 0;
  /** Number of writes whose reply contradicts the log: acknowledged but lost, refused but applied, or applied twice. */
  contradictions = 0;

  /** True after a linearizability violation: later results prove nothing. */
  get isBroken(): boolean {
    return this.broken;
  }

  take({ operations, contradictions }: HistoryPiece): void {
    this.operations += operations.length;
    this.contradictions += contradictions.length;
    for (const contradiction of contradictions) printLine(`coordinators: ${contradiction}`);
    if (this.broken) return;
    const verdict = this.check.take(operations);
    if (verdict.kind === 'linearizable') return;
    this.broken = true;
    printLine(
      `coordinators: ${verdict.key}: ${verdict.reason}\n${verdict.operations.map((operation) => JSON.stringify(operation)).join('\n')}`,
    );
  }
}
