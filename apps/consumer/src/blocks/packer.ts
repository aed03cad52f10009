/**
 * Packs recent records as they come in. Searches read all unpacked records, so writers are slowed to the speed of
 * packing. A failure to pack never fails a write.
 */
import { withinMs } from '@muster/base';
import type { Database } from '../database/database.js';
import { pack, RECENT } from './pack.js';
import { vacuum } from './vacuum.js';

/** The embedded database blocks the process during a round, so its rounds are smaller. */
export const roundBytesOf = (database: Database): number => (database.state().kind === 'pglite' ? 1 : 4) * 2 ** 20;

const WRITER_WAIT_MS_MAX = 2000;
/** Other consumers fill the table too. So after this time, a small share of a round is reason enough to check. */
const CHECK_AFTER_MS = 1000;
const CHECK_SHARE = 1 / 16;
/** A smaller batch shows that the consumer keeps up, so it can wait for a search. */
const SMALL_BATCH_BYTES = 64 * 1024;

export class Packer {
  /** Bytes admitted since the last round began. */
  private admittedBytes = 0;
  /** True while rounds follow each other without a pause. */
  private isBehind = false;
  private roundAtMs = 0;
  private round: Promise<unknown> = Promise.resolve();
  private packing: Promise<void> | null = null;

  constructor(
    private readonly database: Database,
    private readonly onFailed: (error: unknown) => void,
    private readonly roundBytes = roundBytesOf(database),
  ) {}

  /** Resolves when a batch of this size may be written. */
  async admit(bytes: number): Promise<void> {
    if (bytes < SMALL_BATCH_BYTES) await this.giveWay();
    const share = this.admittedBytes / this.roundBytes;
    const isCheckDue = share >= CHECK_SHARE && performance.now() - this.roundAtMs > CHECK_AFTER_MS;
    if (this.isBehind && share >= 0.8) await withinMs(this.round, WRITER_WAIT_MS_MAX);
    else if (share >= 1 || isCheckDue) void this.packWhatIsDue();
    this.admittedBytes += bytes;
  }

  /** Packs until less than a round is left. Never rejects. */
  packWhatIsDue(): Promise<void> {
    this.packing ??= this.rounds().finally(() => (this.packing = null));
    return this.packing;
  }

  private async giveWay(): Promise<void> {
    if (!this.isBehind) await this.database.precedence.giveWay();
  }

  private async rounds(): Promise<void> {
    do {
      this.round = this.packOnce().catch(this.onFailed);
      this.isBehind = (await this.round) === true;
    } while (this.isBehind);
  }

  private async packOnce(): Promise<boolean> {
    this.admittedBytes = 0;
    this.roundAtMs = performance.now();
    const round = {
      table: RECENT,
      bytesMin: this.roundBytes * 0.75,
      bytesMax: this.roundBytes,
      giveWay: () => this.giveWay(),
    };
    if ((await this.database.use((manager) => pack(manager, round), { transaction: 'write' })) === null) return false;
    await vacuum(this.database, RECENT.name);
    return true;
  }
}
