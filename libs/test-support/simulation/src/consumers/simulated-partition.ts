/** A partition's log, in which some offsets hold no record, and one consumer's position in it. */
export class SimulatedPartition {
  readonly topic = 'orders';
  end = 0;
  committed = 0;
  /** Offsets of the records that are not committed yet; the first `handled` of them are done. */
  private records: number[] = [];
  private handled = 0;

  constructor(readonly partition: number) {}

  get waiting(): number {
    return this.records.length - this.handled;
  }

  get next(): number {
    return this.records[this.handled] ?? this.end;
  }

  write(records: number, emptyOffsets: number): void {
    for (let count = 0; count < records; count++) this.records.push(this.end++);
    this.end += emptyOffsets;
  }

  /** Returns the offset of the record. */
  handle(): number {
    return this.records[this.handled++]!;
  }

  /** Never commits past trailing markers, like an application that commits manually. */
  commit(): void {
    if (this.handled === 0) return;
    this.committed = this.records[this.handled - 1]! + 1;
    this.records = this.records.slice(this.handled);
    this.handled = 0;
  }

  firstRecord(from: number): { offset: number; isRecord: boolean } {
    const offset = this.records.find((it) => it >= from);
    return { offset: offset ?? this.end, isRecord: offset !== undefined };
  }
}
