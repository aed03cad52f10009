/** Counts calls until the process has an agent. Programs connect before they listen, and may crash on that. */
import { disabledHooks } from '../hooks/disabled.js';
import type { Undo } from '../hooks/guards.js';
import { observeCalls } from '../integrations/list.js';
import { CallTable } from '../observe/call-table.js';

export class EarlyCalls {
  private readonly table: CallTable;
  private readonly undo: Undo[];
  /** The settings under which the first call was counted. */
  private countedWith: string | undefined;

  constructor(private readonly hasMessages: () => boolean) {
    this.table = new CallTable({
      nowMs: () => performance.now(),
      get hasMessages() {
        return hasMessages();
      },
      isWanted: () => Boolean((this.countedWith ??= this.settings())),
    });
    this.undo = observeCalls(this.table);
  }

  /** Stops counting. Returns nothing if dotenv has changed since what may be reported. */
  handOver(): CallTable | undefined {
    for (const undo of this.undo.splice(0)) undo();
    // A socket that is still connecting will count in this table.
    return [undefined, this.settings()].includes(this.countedWith) ? this.table : undefined;
  }

  private settings(): string {
    return [this.hasMessages(), ...disabledHooks()].join();
  }
}
