/** Places a directed graph in columns with dagre, so that its edges lead from left to right and through no box. Pure. */
import { Graph, layout, type Point } from '@dagrejs/dagre';

export interface Edge {
  readonly from: string;
  readonly to: string;
}

export interface Layout<E extends Edge> {
  readonly width: number;
  readonly height: number;
  readonly box: Flow['box'];
  /** The upper left corner of each node that has an edge. */
  readonly places: ReadonlyMap<string, { readonly x: number; readonly y: number }>;
  /** `path` runs from left to right; `isBack` if the edge itself leads the other way. */
  readonly lines: readonly { readonly edge: E; readonly path: string; readonly isBack: boolean }[];
}

/** Pixels. */
export const BOX = { width: 184, height: 52 } as const;

/** A graph is laid out from left to right. To lead downwards, it is laid out with turned boxes, and then mirrored. */
export interface Flow {
  readonly box: { readonly width: number; readonly height: number };
  readonly rankGapPx: number;
  readonly gapPx: number;
  readonly isDown: boolean;
}
export const ACROSS: Flow = { box: BOX, rankGapPx: 72, gapPx: 22, isDown: false };
export const DOWN: Flow = { box: { width: 148, height: 52 }, rankGapPx: 36, gapPx: 10, isDown: true };

/** Lines whose arrow is at their left end meet a box off its middle, so that the arrow marks no other line. */
const PORT_PX = 14;

/** `isTopic`: nodes whose lines have their arrow at the other end. */
export function layoutOf<E extends Edge>(
  all: readonly E[],
  isTopic: (id: string) => boolean,
  flow = ACROSS,
): Layout<E> {
  const { box, rankGapPx, gapPx, isDown } = flow;
  const size = isDown ? { width: box.height, height: box.width } : box;
  const edges = all.filter(({ from, to }) => from !== to);
  if (edges.length === 0) return { width: 0, height: 0, box, places: new Map(), lines: [] };
  const ids = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const graph = new Graph().setGraph({ rankdir: 'LR', ranksep: rankGapPx, nodesep: gapPx, edgesep: gapPx });
  for (const id of ids) graph.setNode(keyOf(id), { ...size });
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
    return { edge, isBack, path: pathOf(isBack ? chain.toReversed() : chain, size.width, flow) };
  });
  const cornerOf = ({ x, y }: Point): Point =>
    isDown ? { x: y - box.width / 2, y: x - box.height / 2 } : { x: x - box.width / 2, y: y - box.height / 2 };
  const { width: length, height } = graph.graph();
  const breadth = Math.max(height, ...levels.map((y) => y + PORT_PX)) - top;
  return {
    ...(isDown ? { width: breadth, height: length } : { width: length, height: breadth }),
    box,
    places: new Map([...ids].map((id) => [id, cornerOf(centreOf(id))])),
    lines,
  };
}

/** dagre keeps nodes in plain objects, where a name such as `constructor` is taken. */
const keyOf = (id: string): string => `node ${id}`;

/** `chain` has one point in the middle of each column. The path bends only in the gaps. */
function pathOf(chain: readonly Point[], columnPx: number, { rankGapPx, isDown }: Flow): string {
  const point = (x: number, y: number): string => (isDown ? `${y} ${x}` : `${x} ${y}`);
  return chain
    .map(({ x, y }, at) => {
      const [left, right] = [x - columnPx / 2, x + columnPx / 2];
      if (at === 0) return `M${point(right, y)}`;
      const middle = left - rankGapPx / 2;
      const curve = `C${point(middle, chain[at - 1]!.y)} ${point(middle, y)} ${point(left - 8, y)}`;
      return `${curve}${isDown ? 'V' : 'H'}${at === chain.length - 1 ? left : right}`;
    })
    .join('');
}
