/**
 * Places a directed graph in columns, so that its edges lead from left to right. An edge that skips a column gets a slot
 * of its own there, so it never runs through a box. The result depends only on the order of the input. Pure.
 */
export interface Edge {
  readonly from: string;
  readonly to: string;
}

export interface Layout<E extends Edge> {
  readonly width: number;
  readonly height: number;
  /** The upper left corner of each node that has an edge. */
  readonly places: ReadonlyMap<string, { readonly x: number; readonly y: number }>;
  /** `path` runs from left to right; `isBack` if the edge itself leads the other way. */
  readonly lines: readonly { readonly edge: E; readonly path: string; readonly isBack: boolean }[];
}

/** Pixels. */
export const BOX = { width: 184, height: 52 } as const;
const COLUMN_PX = BOX.width + 84;
const GAP_PX = 22;
/** Lines whose arrow is at their left end meet a box off its middle, so that the arrow marks no other line. */
const PORT_PX = 14;

interface Slot {
  /** Null for a slot that only lets an edge pass through the column. */
  readonly id: string | null;
  readonly column: number;
  readonly before: Slot[];
  readonly after: Slot[];
  /** The vertical position of the slot's centre. */
  y: number;
}

/** `isLast`: nodes that share the last column. No edge may begin at them. */
export function layoutOf<E extends Edge>(all: readonly E[], isLast: (id: string) => boolean): Layout<E> {
  const edges = all.filter(({ from, to }) => from !== to);
  const depths = depthsOf(edges);
  const lastColumn = Math.max(-1, ...[...depths].flatMap(([id, depth]) => (isLast(id) ? [] : depth))) + 1;
  // A node that nobody calls stands next to its nearest callee, which keeps its lines short.
  for (const [id, leaving] of Map.groupBy(edges, ({ from }) => from))
    if (!edges.some(({ to }) => to === id))
      depths.set(id, Math.min(...leaving.map(({ to }) => (isLast(to) ? lastColumn : depths.get(to)!))) - 1);
  const columns: Slot[][] = [];
  const slotAt = (id: string | null, column: number): Slot => {
    const slot: Slot = { id, column, before: [], after: [], y: 0 };
    (columns[column] ??= []).push(slot);
    return slot;
  };
  const nodes = new Map([...depths].map(([id, depth]) => [id, slotAt(id, isLast(id) ? lastColumn : depth)]));
  const chains = edges.map((edge) => {
    const [from, to] = [nodes.get(edge.from)!, nodes.get(edge.to)!];
    const isBack = from.column > to.column;
    const [left, right] = isBack ? [to, from] : [from, to];
    const chain = [left];
    for (let column = left.column + 1; column <= right.column; column++) {
      const slot = column === right.column ? right : slotAt(null, column);
      slot.before.push(chain.at(-1)!);
      chain.at(-1)!.after.push(slot);
      chain.push(slot);
    }
    return { edge, chain, isBack };
  });
  for (const side of ['before', 'after', 'before', 'after', 'before'] as const)
    for (const column of side === 'before' ? columns : columns.toReversed()) arrange(column, side);
  const slots = columns.flat();
  const top = Math.min(...slots.map((slot) => slot.y - heightOf(slot) / 2));
  for (const slot of slots) slot.y = Math.round(slot.y - top);
  return {
    width: Math.max(0, (columns.length - 1) * COLUMN_PX + BOX.width),
    height: Math.max(0, ...slots.map((slot) => slot.y + heightOf(slot) / 2)),
    places: new Map([...nodes].map(([id, { column, y }]) => [id, { x: column * COLUMN_PX, y: y - BOX.height / 2 }])),
    lines: chains.map(({ edge, chain, isBack }) => ({
      edge,
      isBack,
      path: pathOf(chain, isBack ? PORT_PX : isLast(edge.to) ? -PORT_PX : 0, isBack ? PORT_PX : 0),
    })),
  };
}

/** The length of the longest path to each node, without the edges that close a cycle. */
function depthsOf(edges: readonly Edge[]): Map<string, number> {
  const leaving = Map.groupBy(edges, ({ from }) => from);
  const seen = new Set<string>();
  const order: string[] = [];
  const visit = (id: string): void => {
    if (seen.has(id)) return;
    seen.add(id);
    for (const { to } of leaving.get(id) ?? []) visit(to);
    order.unshift(id);
  };
  for (const { from } of edges) visit(from);
  const depths = new Map([...seen].map((id) => [id, 0]));
  for (const [at, id] of order.entries())
    for (const { to } of leaving.get(id) ?? [])
      if (order.indexOf(to) > at) depths.set(to, Math.max(depths.get(to)!, depths.get(id)! + 1));
  return depths;
}

const heightOf = ({ id }: Slot): number => (id === null ? 0 : BOX.height);
const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

/** Moves each slot towards its neighbours on one side, as far as the others leave room. */
function arrange(column: Slot[], side: 'before' | 'after'): void {
  for (const slot of column) if (slot[side].length > 0) slot.y = mean(slot[side].map(({ y }) => y));
  column.sort((a, b) => a.y - b.y);
  const wanted = mean(column.map(({ y }) => y));
  let free = -Infinity;
  for (const slot of column) {
    slot.y = Math.max(slot.y, free + heightOf(slot) / 2);
    free = slot.y + heightOf(slot) / 2 + GAP_PX;
  }
  const pushed = mean(column.map(({ y }) => y)) - wanted;
  for (const slot of column) slot.y -= pushed;
}

function pathOf(chain: readonly Slot[], leftOffset: number, rightOffset: number): string {
  const yOf = (slot: Slot): number => slot.y + (slot.id === null ? 0 : slot === chain[0] ? leftOffset : rightOffset);
  return chain
    .map((slot, at) => {
      const x = slot.column * COLUMN_PX;
      if (at === 0) return `M${x + BOX.width} ${yOf(slot)}`;
      const middle = x - (COLUMN_PX - BOX.width) / 2;
      const curve = `C${middle} ${yOf(chain[at - 1]!)} ${middle} ${yOf(slot)} ${x - 8} ${yOf(slot)}`;
      return `${curve}H${slot.id === null ? x + BOX.width : x}`;
    })
    .join('');
}
