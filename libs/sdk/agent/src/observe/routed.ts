/** Work as calls and connections remember it. A request has no route at first, so that is looked up for a report. */

export interface Routed {
  readonly name: string | undefined;
  readonly isOver: boolean;
}

/** The route is empty for code outside of any work, and absent if it is not known. */
export type RouteOf = (work: Routed | undefined) => { readonly route?: string };
