/**
 * Tells a broken GraphQL field from one that turns a client away, where both throw a plain `Error`. A field is broken if
 * it has stopped answering, or if an error is new for it and hurts many clients. Pure.
 */

/** More than one person tries in a row, such as with a wrong password. */
const IN_A_ROW_MAX = 10;
/**
 * An error is new if it has hurt `clients`, and if an error that had always been as common would have spared all earlier
 * work only with `chance`. An error that is not found new within `withinMs` is a usual refusal of its field.
 */
const NEW = { clients: 10, chance: 1e-6, withinMs: 600_000 };
/** The schema bounds the fields and the source bounds the errors, so these limits only guard the memory. */
const KEPT_MAX = { fields: 2000, errors: 16, clients: 64 };

export interface PlainError {
  /** Tells the errors of one field apart, such as by the place at which they were thrown. */
  readonly kind: string;
  readonly client: number | undefined;
  readonly atMs: number;
}

/** Follows one kind of error of one field, from the first time that it is thrown. */
interface Onset {
  readonly firstMs: number;
  lastMs: number;
  /** The field had ended this many times before. */
  readonly endedBefore: number;
  readonly hurt: Set<number>;
  verdict: 'open' | 'usual' | 'new';
}

class Field {
  private endedCount = 0;
  /** Counts the plain errors since the last answer. It is undefined until the field has answered. */
  private inARow: number | undefined;
  /** True if the field has answered again after a few plain errors, so that a run of them is part of its work. */
  private isRefusing = false;
  private firstClient: number | undefined;
  private hasSeveralClients = false;
  private readonly onsets = new Map<string, Onset>();

  noteAnswer(client: number | undefined): void {
    this.noteEnd(client);
    if (this.inARow && this.inARow <= IN_A_ROW_MAX) this.isRefusing = true;
    this.inARow = 0;
  }

  noteError(error: PlainError): boolean {
    const onset = this.findOrAddOnset(error);
    this.noteEnd(error.client);
    const hasStopped = this.inARow !== undefined && !this.isRefusing && this.inARow++ >= IN_A_ROW_MAX;
    if (onset?.verdict === 'open') onset.verdict = this.judge(onset, error);
    return hasStopped || onset?.verdict === 'new';
  }

  private noteEnd(client: number | undefined): void {
    this.endedCount += 1;
    this.hasSeveralClients ||= client !== (this.firstClient ??= client);
  }

  /** A new error that has ceased must prove new again, or a sell-out would make each later refusal a failure. */
  private findOrAddOnset({ kind, atMs }: PlainError): Onset | undefined {
    const known = this.onsets.get(kind);
    if (known !== undefined && (known.verdict !== 'new' || atMs - known.lastMs < NEW.withinMs)) {
      known.lastMs = atMs;
      return known;
    }
    if (known === undefined && this.onsets.size >= KEPT_MAX.errors) return undefined;
    const endedBefore = this.endedCount;
    const onset: Onset = { firstMs: atMs, lastMs: atMs, endedBefore, hurt: new Set(), verdict: 'open' };
    this.onsets.set(kind, onset);
    return onset;
  }

  private judge({ firstMs, endedBefore, hurt }: Onset, { client, atMs }: PlainError): Onset['verdict'] {
    if (atMs - firstMs >= NEW.withinMs) return 'usual';
    // Where clients cannot be told apart, each error stands for a client of its own.
    hurt.add(client !== undefined && this.hasSeveralClients ? client : -1 - hurt.size);
    const chance = (1 - endedBefore / this.endedCount) ** hurt.size;
    if (hurt.size >= NEW.clients && chance < NEW.chance) return 'new';
    return hurt.size < KEPT_MAX.clients ? 'open' : 'usual';
  }
}

export class PlainErrors {
  private readonly fields = new Map<string, Field>();

  noteAnswer(name: string, client: number | undefined): void {
    this.findOrAdd(name)?.noteAnswer(client);
  }

  /** Returns true if this error is a failure. */
  noteError(name: string, error: PlainError): boolean {
    return this.findOrAdd(name)?.noteError(error) === true;
  }

  private findOrAdd(name: string): Field | undefined {
    if (!this.fields.has(name) && this.fields.size < KEPT_MAX.fields) this.fields.set(name, new Field());
    return this.fields.get(name);
  }
}
