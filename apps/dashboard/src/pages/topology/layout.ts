/** Places a directed graph in columns with dagre, so that its edges lead from left to right and through no box. Pure. */
import { Graph, layout, type Point } from '@dagrejs/dagre';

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
const COLUMN_GAP_PX = 84;
const GAP_PX = 22;
/** Lines whose arrow is at their left end meet a box off its middle, so that the arrow marks no other line. */
const PORT_PX = 14;

/** `isTopic`: nodes whose lines have their arrow at the other end. */
export function layoutOf<E extends Edge>(all: readonly E[], isTopic: (id: string) => boolean): Layout<E> {
  const edges = all.filter(({ from, to }) => from !== to);
  if (edges.length === 0) return { width: 0, height: 0, places: new Map(), lines: [] };
  const ids = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const graph = new Graph().setGraph({ rankdir: 'LR', ranksep: COLUMN_GAP_PX, nodesep: GAP_PX, edgesep: GAP_PX });
  for (const id of ids) graph.setNode(keyOf(id), { ...BOX });
  for (const { from, to } of edges) graph.setEdge(keyOf(from), keyOf(to), {});
  layout(graph);
  // dagre's height covers only the boxes, and lines may pass above or below them.
  const levels = graph.edges().flatMap((edge) => graph.edge(edge).points.map(({ y }: Point) => y) as number[]);
  const top = Math.min(0, ...levels.map((y) => y - PORT_PX));
  const placed = ({ x, y }: Point): Point => ({ x, y: y - top });
  const centreOf = (id: string): Point => placed(graph.node(keyOf(id)));
  const lines = edges.map((edge) => {
    const [from, to] = [centreOf(edge.from), centreOf(edge.to)];
    const isBack = from.x > to.x;
    // Between its ends, an edge has a point in each gap and in each column, by turns.
    const points: Point[] = graph.edge(keyOf(edge.from), keyOf(edge.to)).points.map(placed);
    const passages = points.slice(1, -1).filter((_, at) => at % 2 === 1);
    const start = { x: from.x, y: from.y + (isBack ? PORT_PX : isTopic(edge.to) ? -PORT_PX : 0) };
    const chain = [start, ...passages, { x: to.x, y: to.y + (isBack ? PORT_PX : 0) }];
    return { edge, isBack, path: pathOf(isBack ? chain.toReversed() : chain) };
  });
  const cornerOf = ({ x, y }: Point): Point => ({ x: x - BOX.width / 2, y: y - BOX.height / 2 });
  const { width, height } = graph.graph();
  return {
    width,
    height: Math.max(height, ...levels.map((y) => y + PORT_PX)) - top,
    places: new Map([...ids].map((id) => [id, cornerOf(centreOf(id))])),
    lines,
  };
}

/** dagre keeps nodes in plain objects, where a name such as `constructor` is taken. */
const keyOf = (id: string): string => `node ${id}`;

/** `chain` has one point in the middle of each column. The path bends only in the gaps. */
function pathOf(chain: readonly Point[]): string {
  return chain
    .map(({ x, y }, at) => {
      const [left, right] = [x - BOX.width / 2, x + BOX.width / 2];
      if (at === 0) return `M${right} ${y}`;
      const middle = left - COLUMN_GAP_PX / 2;
      return `C${middle} ${chain[at - 1]!.y} ${middle} ${y} ${left - 8} ${y}H${at === chain.length - 1 ? left : right}`;
    })
    .join('');
}
