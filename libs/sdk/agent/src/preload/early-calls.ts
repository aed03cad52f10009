/** Counts calls until the process has an agent. Programs connect before they listen, and may crash on that. */
import type { Ending } from '@muster/contracts';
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

  /** The failure of a database or broker that has answered none of the recent calls. */
  unanswered(): Pick<Ending, 'error' | 'class' | 'via'> | undefined {
    if (this.countedWith !== this.settings()) return undefined;
    const { to, failures } =
      this.table
        .report()
        .find((one) => !/^(?:https?|tcp):/.test(one.to) && one.n > 0 && one.failures?.failed === one.n) ?? {};
    return failures && { error: failures.error ?? failures.code, class: failures.class, via: to };
  }

  private settings(): string {
    return [this.hasMessages(), ...disabledHooks()].join();
  }
}
