/** The graph of which failure causes which, and everything that one cause affects. */
import type { RouteReport } from '@muster/contracts';
import { MINOR_SHARE } from '@muster/reports';
import type { Edge } from './edges.js';

/** Says that the trouble of one problem key is caused by that of another. */
export interface Link {
  readonly from: string;
  readonly to: string;
  /** The effect on `from`, and thereby on its callers. */
  readonly effect: 'fails' | 'waits' | 'none';
  readonly edge?: Edge;
  /** Set if the evidence is something other than the figures of an edge. */
  readonly evidence?: string;
  /** `2 members crashed on it`. */
  readonly damage?: string;
  /** The failing routes that it accounts for. */
  readonly routes?: readonly RouteReport[];
}

const EFFECTS: readonly Link['effect'][] = ['fails', 'waits', 'none'];

/** Whether a service's failing outgoing link (`inner`) explains a failing link into that service. */
function carries(inner: Link, { edge }: Link): boolean {
  if (inner.effect === 'none') return false;
  if (edge === undefined || inner.edge === undefined) return true;
  if (edge.isUnconnected) return false;
  const isEnough =
    inner.edge.isFailing ||
    inner.edge.isBlocking ||
    inner.edge.failed + inner.edge.slow >= MINOR_SHARE * (edge.failed + edge.slow);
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

  /** The next link towards the cause; none where the chain ends. */
  after(link: Link): Link | undefined {
    return this.from(link.to).find((inner) => carries(inner, link));
  }

  /** One link per key that `root` affects, on the shortest of its worst paths. `first`: the links into the root. */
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
