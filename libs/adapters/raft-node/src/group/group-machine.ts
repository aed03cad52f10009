/** Combines the member directory and the application into one state machine. */
import {
  type Application,
  applyDirectory,
  type Directory,
  type DirectoryCommand,
  EMPTY_DIRECTORY,
  type SnapshotPieces,
  STATE_VERSION_MAX,
  type StateMachine,
  StateTooNew,
  stateVersionOf,
} from '@muster/raft-group';
import { assemble, type Assembly, stillOf } from './assembly.js';
import { openEntry, openSnapshot, sealSnapshot } from './envelope.js';

/** The result of a directory entry: the reason for a refusal, or null. */
export interface DirectoryAnswer {
  readonly refused: string | null;
}

/** The result of a part that does not complete its command. */
export interface PartAnswer {
  readonly isLost: boolean;
}

const NOTHING = new Uint8Array(0);

export class GroupMachine implements StateMachine {
  private current: Directory = EMPTY_DIRECTORY;
  private assembly: Assembly | null = null;
  private hasApplication = false;

  constructor(
    private readonly application: Application,
    private readonly onDirectory: (directory: Directory) => void,
    /** Highest supported state version. */
    private readonly versionMax = STATE_VERSION_MAX,
  ) {}

  get directory(): Directory {
    return this.current;
  }

  /** Throws `StateTooNew`. */
  apply(data: Uint8Array, index: number, term: number): unknown {
    const entry = openEntry(data);
    this.assembly = stillOf(this.assembly, term);
    switch (entry.kind) {
      case 'application':
        this.hasApplication = true;
        return this.application.apply(entry.data, index, term);
      case 'part': {
        const assembled = assemble(this.assembly, entry.part, term);
        this.assembly = assembled.kind === 'whole' ? null : assembled.assembly;
        if (assembled.kind !== 'whole') return { isLost: assembled.kind === 'lost' } satisfies PartAnswer;
        this.hasApplication = true;
        return this.application.apply(assembled.bytes, index, term);
      }
      case 'directory':
        return this.direct(entry.command);
    }
  }

  snapshot(): Uint8Array | SnapshotPieces {
    const application = this.hasApplication ? this.application.snapshot() : null;
    const state = { directory: this.current, assembly: this.assembly };
    if (application === null || application instanceof Uint8Array) return sealSnapshot({ ...state, application });
    return following(sealSnapshot({ ...state, application: NOTHING }), application);
  }

  /** Throws `StateTooNew`. */
  restore(data: Uint8Array, index: number): void {
    const { directory, assembly, application } = openSnapshot(data);
    this.raise(stateVersionOf(directory));
    this.assembly = assembly;
    this.hasApplication = application !== null;
    if (application !== null) this.application.restore(application, index);
    this.become(directory);
  }

  private direct(command: DirectoryCommand): DirectoryAnswer {
    const { directory, refused } = applyDirectory(this.current, command);
    if (refused !== null) return { refused };
    this.raise(stateVersionOf(directory));
    this.become(directory);
    return { refused };
  }

  private raise(version: number): void {
    if (version > this.versionMax) throw new StateTooNew(version, this.versionMax);
    if (version !== stateVersionOf(this.current)) this.application.raised?.(version);
  }

  private become(directory: Directory): void {
    this.current = directory;
    this.onDirectory(directory);
  }
}

/** The application's state comes last in a snapshot. */
function* following(head: Uint8Array, pieces: SnapshotPieces): SnapshotPieces {
  yield head;
  for (let next = pieces.next(); next.done !== true; next = pieces.next()) yield next.value;
}
