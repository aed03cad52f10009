/**
 * Tells a load balancer whether this gateway should get requests. Pure.
 *
 * An outage of the shared backend does not fail the check: all gateways would leave the balancer together, although
 * they can still route.
 */
import type { Readiness } from '@muster/telemetry';

export interface BackendFault {
  /** `redis`, `sqlite`, `file` or `coordinators`. */
  readonly type: string;
  readonly error: string;
}

export interface BalancerHealth {
  readonly statusCode: 200 | 503;
  readonly body: {
    readonly status: 'healthy' | 'unhealthy';
    readonly node_id: string;
    /** Why the gateway should get no requests. */
    readonly reason?: string;
    /** A backend outage, which does not stop routing. */
    readonly backend?: BackendFault;
  };
}

export function balancerHealth(nodeId: string, readiness: Readiness, fault: BackendFault | null): BalancerHealth {
  const backend = fault === null ? {} : { backend: fault };
  if (readiness.ready) return { statusCode: 200, body: { status: 'healthy', node_id: nodeId, ...backend } };
  const reason = whyNot(readiness);
  return { statusCode: 503, body: { status: 'unhealthy', node_id: nodeId, reason, ...backend } };
}

function whyNot({ status, checks }: Readiness): string {
  if (status === 'draining') return 'draining: this gateway takes no new requests';
  const failed = checks.filter(({ ok }) => !ok).map(({ name, detail }) => (detail === undefined ? name : detail));
  return failed.length === 0 ? 'starting' : `cannot route: ${failed.join('; ')}`;
}
