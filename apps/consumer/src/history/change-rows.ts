/** Turns the rows of a history query into the changes that `@muster/history` takes. */
import type { StoredChange } from '@muster/history';

type Optional = 'failing' | 'standing';
export type ChangeRow = Omit<StoredChange, Optional> & { readonly [Column in Optional]: StoredChange[Column] | null };

/**
 * Reuses the rows, because the heap has no room for a copy of the largest result. Equal texts become one string, since
 * the driver makes a new one for each cell, and the same few names and reasons recur in most rows.
 */
export function changesFromRows(rows: readonly ChangeRow[]): StoredChange[] {
  const texts = new Map<string, string>();
  const shared = (text: string): string => {
    const known = texts.get(text);
    if (known === undefined) texts.set(text, text);
    return known ?? text;
  };
  return rows.map((row) =>
    Object.assign<Omit<StoredChange, Optional>, Partial<StoredChange>>(row, {
      nodeId: shared(row.nodeId),
      service: shared(row.service),
      source: shared(row.source),
      reason: shared(row.reason),
      failing: row.failing ?? undefined,
      standing: row.standing ?? undefined,
    }),
  );
}
