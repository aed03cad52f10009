/**
 * Reassembles a command that was split over several entries. It takes effect at the index of its last part.
 *
 * Only one command is assembled at a time. It is discarded if a part is out of order, another command begins, or an
 * entry of another term arrives.
 */
export interface Part {
  /** Id of the command, chosen by the proposer. */
  readonly id: string;
  readonly part: number;
  /** Total number of parts. */
  readonly of: number;
  readonly bytes: Uint8Array;
}

export interface Assembly {
  readonly id: string;
  readonly term: number;
  readonly of: number;
  readonly parts: readonly Uint8Array[];
}

export type Assembled =
  /** More is to come. */
  | { readonly kind: 'part'; readonly assembly: Assembly | null }
  /** The part does not continue the current command. */
  | { readonly kind: 'lost'; readonly assembly: Assembly | null }
  | { readonly kind: 'whole'; readonly bytes: Uint8Array };

/** Maximum payload of one entry. */
export const PART_BYTES = 256 * 1024;
/** Maximum parts per command: 1 GiB in total. */
export const PARTS_MAX = 4096;

export function partsOf(id: string, data: Uint8Array): Part[] {
  const of = Math.ceil(data.byteLength / PART_BYTES);
  return Array.from({ length: of }, (_, part) => ({
    id,
    part,
    of,
    bytes: data.subarray(part * PART_BYTES, (part + 1) * PART_BYTES),
  }));
}

/** An out-of-order part, which makes all members discard the command. */
export function abandoned({ id, of }: Part): Part {
  return { id, part: of, of, bytes: new Uint8Array(0) };
}

export function assemble(before: Assembly | null, { id, part, of, bytes }: Part, term: number): Assembled {
  const current = stillOf(before, term);
  const held = part === 0 ? { id, term, of, parts: [] } : current;
  if (held === null || held.id !== id || held.of !== of || held.parts.length !== part || of > PARTS_MAX)
    return { kind: 'lost', assembly: current?.id === id ? null : current };
  const parts = [...held.parts, bytes];
  return parts.length < of
    ? { kind: 'part', assembly: { ...held, parts } }
    : { kind: 'whole', bytes: Uint8Array.from(Buffer.concat(parts)) };
}

/** Discards an assembly of another term: its leader cannot complete it. */
export function stillOf(assembly: Assembly | null, term: number): Assembly | null {
  return assembly?.term === term ? assembly : null;
}
