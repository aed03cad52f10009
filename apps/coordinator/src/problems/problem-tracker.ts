/** Keeps one problem state up to date with the findings. */
import type { Logger } from '@muster/contracts';
import { type ProblemState, type ProblemEdit, erasure, Peaks, type StepState, withPresent } from '@muster/problems';
import { AppError } from '@muster/service-host';
import type { ProblemStore } from './problem-store.js';

export interface ProblemTrackerOptions {
  readonly store: ProblemStore;
  readonly stepState: StepState;
  readonly logger: Logger;
}

export class ProblemTracker {
  private isWriting = false;

  constructor(private readonly options: ProblemTrackerOptions) {}

  get omittedCount(): number {
    return this.options.stepState.omitted.length;
  }

  /** The state with each open problem as it is now. */
  get state(): ProblemState {
    return withPresent(this.options.store.state, this.options.stepState.present);
  }

  get stored(): ProblemState {
    return this.options.store.state;
  }

  write(edits: readonly ProblemEdit[]): Promise<boolean> {
    return this.options.store.write(edits);
  }

  /** Stores the edits that `evaluate` returns. Does nothing while earlier ones are being written. */
  async take(evaluate: (stored: ProblemState) => readonly ProblemEdit[]): Promise<void> {
    if (this.isWriting) return;
    const { store } = this.options;
    const before = store.state;
    const edits = evaluate(before);
    if (edits.length === 0) return;
    this.isWriting = true;
    if (await store.write(edits)) this.log(edits, before);
    this.isWriting = false;
  }

  /**
   * Like `write`, but fails while `take` writes, because that changes the same records. Logs `text` on success. Throws an
   * `AppError` if the outcome is unknown, because a retry could end in "nothing was done".
   */
  async writeOrder(edits: readonly ProblemEdit[], note: object, text: string): Promise<boolean> {
    if (this.isWriting) return false;
    this.isWriting = true;
    let isUnknown = false;
    const isWritten = await this.options.store.write(edits, () => (isUnknown = true));
    this.isWriting = false;
    if (isUnknown)
      throw new AppError(
        'NOT_COMMITTED',
        'it is not known whether that was done: the leader or its log failed meanwhile',
        { statusCode: 503 },
      );
    if (isWritten) this.options.logger.info(note, text);
    return isWritten;
  }

  /** Resolves with the number of problems, or with null if it must be tried again. A `key` of null means all. */
  async eraseTexts(key: string | null, reason: string, nowUnixMs: number): Promise<number | null> {
    // Both this and `take` write whole problems, so one would undo the other.
    if (this.isWriting) return null;
    const { store, logger, stepState } = this.options;
    const { edits, erasedCount } = erasure(store.state, key, nowUnixMs);
    if (edits.length === 0) return 0;
    this.isWriting = true;
    const isWritten = await store.write(edits);
    this.isWriting = false;
    if (!isWritten) return null;
    stepState.present = stepState.present.filter((one) => key !== null && one.key !== key);
    stepState.peaks = new Peaks();
    logger.info({ problem: key, erasedCount, reason }, 'the texts of problems were erased');
    return erasedCount;
  }

  private log(edits: readonly ProblemEdit[], { open }: ProblemState): void {
    const { logger } = this.options;
    for (const edit of edits) {
      if (edit.kind === 'close') logger.info({ problem: edit.problem.key }, 'a problem has closed');
      else if (edit.kind === 'put' && !open.some(({ key }) => key === edit.problem.key))
        logger.warn({ problem: edit.problem.key, title: edit.problem.title }, 'a problem has opened');
    }
  }
}
