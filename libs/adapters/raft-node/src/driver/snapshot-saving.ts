/**
 * Writes local snapshots in parts between the turns of the loop, because one large write would delay all commits. A
 * snapshot is valid only after its last step. Parts left by a crash are deleted later.
 */
import { partAt, partsOf } from '../store/snapshot-parts.js';

export interface SaveRequest {
  readonly id: number;
  readonly index: number;
  readonly data: Uint8Array;
}

export interface SavingPorts {
  /** Writes a part durably. It has no effect until `finish`. */
  stage(index: number, part: number, bytes: Uint8Array): void;
  /** Makes this the current snapshot, unless a later one exists. */
  finish(index: number, data: Uint8Array): void;
  /** Deletes some obsolete rows; false when none are left. */
  sweep(): boolean;
  saved(id: number): void;
}

interface Job {
  readonly request: SaveRequest;
  /** The requests to answer when it is saved, including those of snapshots that it superseded. */
  readonly ids: readonly number[];
}

export class SnapshotSaving {
  private job: Job | null = null;
  private part = 0;
  /** The newest snapshot that waits for its turn. */
  private next: Job | null = null;
  private isSweeping = false;

  constructor(private readonly ports: SavingPorts) {}

  /** True if the caller must start calling `step`; false if that is already under way. */
  save(request: SaveRequest): boolean {
    const isIdle = this.job === null && !this.isSweeping;
    if (this.job === null) this.begin({ request, ids: [request.id] });
    else this.next = { request, ids: [...(this.next?.ids ?? []), request.id] };
    return isIdle;
  }

  /** Schedules the deletion of obsolete rows, after a crash or a received snapshot. Returns like `save`. */
  sweep(): boolean {
    const isIdle = this.job === null && !this.isSweeping;
    this.isSweeping = true;
    return isIdle;
  }

  /** One transaction. True when there is more to do. */
  step(): boolean {
    const { job } = this;
    if (job === null) {
      this.isSweeping &&= this.ports.sweep();
      return this.isSweeping;
    }
    const { index, data } = job.request;
    if (this.part < partsOf(data)) {
      this.part += 1;
      this.ports.stage(index, this.part, partAt(data, this.part));
      return true;
    }
    this.ports.finish(index, data);
    this.job = null;
    this.isSweeping = true;
    for (const id of job.ids) this.ports.saved(id);
    if (this.next !== null) this.begin(this.next);
    return true;
  }

  private begin(job: Job): void {
    this.job = job;
    this.part = 0;
    this.next = null;
  }
}
