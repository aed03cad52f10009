/** Who suffers from whom, and everybody whom one cause reaches. */
import type { RouteReport } from '@muster/contracts';
import type { Edge } from './edges.js';

/** Between the keys of two problems. */
export interface Link {
  readonly from: string;
  readonly to: string;
  /** What it does to `from`, and so to the callers of that. */
  readonly effect: 'fails' | 'waits' | 'none';
  readonly edge?: Edge;
  /** Where the figures of an edge are not the evidence. */
  readonly evidence?: string;
  /** `2 members crashed on it`. */
  readonly damage?: string;
  /** The failing routes that it accounts for. */
  readonly routes?: readonly RouteReport[];
}

/** Ordinary errors travel along calls too. Beside a larger trouble, less than this share of it does not count. */
export const MINOR_SHARE = 0.2;
const EFFECTS: readonly Link['effect'][] = ['fails', 'waits', 'none'];

/** Whether the trouble that `inner` does to a service accounts for that of `outer`, which leads to that service. */
function carries(inner: Link, { edge }: Link): boolean {
  if (inner.effect === 'none') return false;
  if (edge === undefined || inner.edge === undefined) return true;
  if (edge.isUnconnected) return false;
  const isEnough =
    inner.edge.isFailing || inner.edge.failed + inner.edge.slow >= MINOR_SHARE * (edge.failed + edge.slow);
  return isEnough && (inner.effect === 'fails' || edge.isWaiting);
}

export class Graph {
  private readonly byFrom: ReadonlyMap<string, readonly Link[]>;
  private readonly byTo: ReadonlyMap<string, readonly Link[]>;

  constructor(readonly links: readonly Link[]) {
    const sorted = EFFECTS.flatMap((effect) => links.filter((link) => link.effect === effect));
    this.byFrom = Map.groupBy(sorted, ({ from }) => from);
    this.byTo = Map.groupBy(sorted, ({ to }) => to);
  }

  /** The worst first. */
  from(key: string): readonly Link[] {
    return this.byFrom.get(key) ?? [];
  }

  to(key: string): readonly Link[] {
    return this.byTo.get(key) ?? [];
  }

  /** The next link towards the cause; none where the trail ends. */
  after(link: Link): Link | undefined {
    return this.from(link.to).find((inner) => carries(inner, link));
  }

  /** One link for each key that suffers from `root`, by the shortest of its worst paths. `first` lead to the root. */
  reach(root: string, first: readonly Link[]): Link[] {
    const reached = new Map<string, Link>();
    const queue = new Set(first);
    for (const worst of EFFECTS.keys())
      for (const link of queue) {
        if (link.from === root || EFFECTS.indexOf(link.effect) > worst) continue;
        if (!reached.has(link.from)) reached.set(link.from, link);
        for (const outer of this.to(link.from)) if (carries(link, outer)) queue.add(outer);
      }
    return [...reached.values()];
  }
}
