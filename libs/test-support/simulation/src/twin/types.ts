/** What the parts of the twin share. All times are milliseconds of the simulation. */

/** `sticky` and `split` are gateways with such routes. `discovery` takes turns among the instances that pass. */
export type CallerKind = 'gateway' | 'sticky' | 'split' | 'client' | 'discovery';

export interface ServicePlan {
  readonly name: string;
  readonly memberCount: number;
  /** The requests on which a member works at once. Further ones wait in its queue. */
  readonly limit: number;
  readonly environment: string | undefined;
  readonly routes: readonly { readonly name: string; readonly ms: number; readonly perSecond: number }[];
}

export interface Request {
  readonly atMs: number;
  readonly service: string;
  /** The method and the path. */
  readonly route: string;
  readonly client: string;
  readonly workMs: number;
  /** How long its caller takes to read the answer. */
  readonly readMs: number;
  /** How long its caller waits for the answer to begin. */
  readonly deadlineMs: number;
  /** It blocks the event loop for `workMs`, crashes the process, or is rightly refused with 401. */
  readonly effect: 'blocks' | 'crashes' | 'unauthorised' | null;
}

export interface PlannedEvent<Kind extends string = string> {
  readonly kind: Kind;
  readonly atMs: number;
  readonly forMs: number;
  /** Chooses the member, and the form of the event. */
  readonly variant: number;
}

/** A caller tells how each request has ended. One that gets no answer in time ends too. */
export interface Caller {
  send(request: Request, onEnd: (ending: Ending) => void): void;
}

export type Ending =
  | { readonly kind: 'answered'; readonly status: number; readonly service: string; readonly isCopy: boolean }
  /** `full`: a limit of the gateway itself has refused the request. */
  | { readonly kind: 'failed' | 'nobody' | 'full' };
