/**
 * Tells a broken GraphQL field from one that turns a client away, where both throw a plain `Error`. A field that turns
 * clients away goes on answering others, whereas a broken one has stopped answering. Pure.
 */

/** More than one person tries in a row, such as with a wrong password. */
const IN_A_ROW_MAX = 10;
/** The schema bounds the names, so this limit only guards the memory. */
const FIELDS_MAX = 2000;

export class PlainErrors {
  /** Counts the plain errors of each field since its last answer. A field that has never answered is absent. */
  private readonly inARow = new Map<string, number>();
  /** These fields have answered again after a few plain errors, so such errors are part of their work. */
  private readonly refusing = new Set<string>();

  noteAnswer(field: string): void {
    const count = this.inARow.get(field);
    if (count === 0 || (count === undefined && this.inARow.size >= FIELDS_MAX)) return;
    if (count !== undefined && count <= IN_A_ROW_MAX) this.refusing.add(field);
    this.inARow.set(field, 0);
  }

  /** Returns true if this error is a failure. */
  noteError(field: string): boolean {
    const count = this.inARow.get(field);
    if (count === undefined || this.refusing.has(field)) return false;
    this.inARow.set(field, count + 1);
    return count >= IN_A_ROW_MAX;
  }
}
