/** Turns the rows of a history query into the changes that `@muster/history` takes. */
import type { Reason } from '@muster/contracts';
import type { StoredChange } from '@muster/history';
import { readReason, saysRemoved, upgradeMark } from '@muster/upgrade';
import { reasonFields, reasonOf } from '@muster/wording';

type Optional = 'failing' | 'standing' | 'isRemoved';
type Fixed = Omit<StoredChange, Optional | 'reasonFacts'>;
export type ChangeRow = Fixed & { readonly [Column in Optional]: StoredChange[Column] | null } & {
  /** JSON. Null in a row from before the facts were stored. */
  readonly reasonFacts: string | null;
};

/** Computes the value of each key once. */
function sharing<Value>(): (key: string, compute: () => Value) => Value {
  const values = new Map<string, Value>();
  return (key, compute) => {
    const value = values.get(key) ?? compute();
    values.set(key, value);
    return value;
  };
}

const factsIn = ({ reason, reasonFacts }: ChangeRow): Reason =>
  reasonFacts === null ? readReason(reason) : reasonOf({ reason, reasonFacts: JSON.parse(reasonFacts) as Reason });

/**
 * Reuses the rows, because the heap has no room for a copy of the largest result. Equal names and reasons become one
 * value, since the driver makes a new string for each cell, and the same few recur in most rows.
 */
export function changesFromRows(rows: readonly ChangeRow[]): StoredChange[] {
  const [names, reasons] = [sharing<string>(), sharing<ReturnType<typeof reasonFields>>()];
  const shared = (name: string): string => names(name, () => name);
  return rows.map((row) =>
    Object.assign<Fixed, Partial<StoredChange>>(row, {
      nodeId: shared(row.nodeId),
      service: shared(row.service),
      source: shared(row.source),
      ...reasons(row.reasonFacts ?? row.reason, () => reasonFields(factsIn(row))),
      isRemoved: row.isRemoved ?? (row.reasonFacts === null && saysRemoved(row.reason)),
      failing: row.failing ? upgradeMark(row.failing) : undefined,
      standing: row.standing ?? undefined,
    }),
  );
}
