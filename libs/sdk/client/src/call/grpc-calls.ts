/** Chooses the instance for each call of a gRPC channel, by the router that all other calls use, and learns from its status. */
import { formatRule, httpStatusOfGrpc, type Moment, type Outcome, type Random } from '@muster/routing';
import type { ServiceRoute } from '../view/services.js';
import type { Callee } from './callee.js';

export interface GrpcChoice {
  readonly nodeId: string;
  readonly onStart: () => void;
  readonly onEnd: (grpcStatus: number) => void;
}

const CANCELLED = 1;
const DEADLINE_EXCEEDED = 4;
/** gRPC does not say which calls are streams. A longer call is taken for one, and its duration says nothing. Milliseconds. */
const TIMED_MS_MAX = 10_000;

export class GrpcCalls {
  private readonly routeName: string | undefined;

  constructor(
    { rule }: Callee,
    private readonly route: ServiceRoute,
    private readonly caller: { readonly zone: string | null; readonly random: Random; moment(): Moment },
  ) {
    this.routeName = rule === null ? undefined : formatRule(rule);
  }

  /** Null if all instances are avoided. */
  choose(avoided: ReadonlySet<string>): GrpcChoice | null {
    const { router } = this.route;
    const { zone, random } = this.caller;
    const choice = router.choose({ ...this.caller.moment(), zone, route: this.routeName, tried: avoided }, random);
    if (choice.kind !== 'member') return null;
    const { nodeId, incarnation } = choice;
    let startedMs = 0;
    return {
      nodeId,
      onStart: () => router.started(nodeId, (startedMs = performance.now())),
      onEnd: (grpcStatus) => {
        const [nowMs, outcome] = [performance.now(), outcomeOf(grpcStatus)];
        const result = { nodeId, incarnation, nowMs, status: httpStatusOfGrpc(grpcStatus), route: this.routeName };
        const latencyMs = nowMs - startedMs;
        if (outcome === 'answered' && latencyMs <= TIMED_MS_MAX) router.responded({ ...result, latencyMs });
        router.finished({ ...result, outcome });
      },
    };
  }
}

function outcomeOf(grpcStatus: number): Outcome {
  if (grpcStatus === CANCELLED) return 'abandoned';
  return grpcStatus === DEADLINE_EXCEEDED ? 'broken' : 'answered';
}
