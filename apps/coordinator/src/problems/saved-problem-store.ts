/**
 * Keeps the problem state of one coordinator in a file, so that it still sends its closings after a restart. The disk
 * may be what has failed, so edits apply whether or not they can be saved.
 */
import { join } from 'node:path';
import { messageOf, withinMs } from '@muster/base';
import { type Logger, problemSchema, severitySchema } from '@muster/contracts';
import { type ProblemEdit, type ProblemState } from '@muster/problems';
import { type ReleasedProblemState, toReleasedState, upgradeProblemState } from '@muster/upgrade';
import { z } from 'zod';
import { JsonLinesFile } from '../reports/json-lines-file.js';
import { LocalProblemStore } from './problem-store.js';

const RESTORE_MS_MAX = 3000;
/** The longest that a disk that hangs delays a write. */
const SAVE_MS_MAX = 500;

const entrySchema = z.looseObject({
  receiver: z.string(),
  key: z.string(),
  openedAtUnixMs: z.number(),
  severity: severitySchema,
  atUnixMs: z.number(),
});
const stateSchema = z.object({
  open: z.array(problemSchema),
  closed: z.array(problemSchema),
  mutes: z.tuple([]),
  told: z.array(entrySchema),
});
const FILE = new JsonLinesFile<ReleasedProblemState>({ kind: 'muster-problems', format: 1 }, stateSchema);

export class SavedProblemStore extends LocalProblemStore {
  private readonly path: string;
  private saving: Promise<void> | null = null;

  constructor(
    folder: string,
    private readonly logger: Logger,
  ) {
    super();
    this.path = join(folder, 'problems.gz');
  }

  /** To be called before the first write. */
  async restore(): Promise<void> {
    const reading = FILE.read(this.path).catch(this.warning('could not be read'));
    const saved = (await withinMs(reading, RESTORE_MS_MAX))?.[0];
    if (saved !== undefined) this.state = upgradeProblemState(saved);
  }

  override async write(edits: readonly ProblemEdit[]): Promise<boolean> {
    await super.write(edits);
    await withinMs((this.saving ??= this.save()), SAVE_MS_MAX);
    return true;
  }

  /** Goes on until the file has the newest state. */
  private async save(): Promise<void> {
    let saved: ProblemState;
    do {
      saved = this.state;
      await FILE.write(this.path, [toReleasedState(saved)]).catch(this.warning('could not be saved'));
    } while (saved !== this.state);
    this.saving = null;
  }

  private warning(what: string): (error: unknown) => undefined {
    return (error) => {
      this.logger.warn(
        { path: this.path, reason: messageOf(error).slice(0, 200) },
        `the notifications about a lost majority ${what}, so a closing may be lost`,
      );
    };
  }
}
