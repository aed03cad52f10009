import type { WatchQuery } from '../live/watch-query.js';
import type { ClusterRequest } from '../queries/cluster-request.js';
import type { MemberTest } from '../queries/member-query.js';
import type { PerformanceRequest } from '../queries/performance-query.js';
import type { ProblemQuery } from '../queries/problem-query.js';
import type { statusQuery } from '../queries/status-query.js';

/**
 * The port behind `ClusterController`. A coordinator answers from the agreed state, a gateway from its view or by
 * asking a coordinator. An answer is a value to serialise, or JSON as bytes or as a stream.
 */
export abstract class ClusterReads {
  abstract status(request: ClusterRequest, partOf: ReturnType<typeof statusQuery>): Promise<object>;
  abstract members(request: ClusterRequest, isWanted: MemberTest): Promise<object>;
  abstract member(request: ClusterRequest, nodeId: string): Promise<object>;
  abstract why(request: ClusterRequest, nodeId: string): Promise<object>;
  abstract services(request: ClusterRequest): Promise<object>;
  abstract recording(request: ClusterRequest): Promise<object>;
  abstract performance(request: ClusterRequest, query: PerformanceRequest): Promise<object>;
  abstract servicesPerformance(request: ClusterRequest): Promise<object>;
  abstract dependencies(request: ClusterRequest): Promise<object>;
  abstract problems(request: ClusterRequest): Promise<object>;
  abstract problemRecord(request: ClusterRequest, query: ProblemQuery): Promise<object>;

  abstract problemHistory(request: ClusterRequest): Promise<object>;
  abstract history(request: ClusterRequest): Promise<object>;
  abstract coordinators(request: ClusterRequest): Promise<object>;
  abstract groups(request: ClusterRequest): Promise<object>;
  abstract leases(request: ClusterRequest): Promise<object>;
  abstract eventPage(request: ClusterRequest): Promise<object>;
  /** The streams either throw, or take the response over. */
  abstract streamEvents(request: ClusterRequest): void;
  abstract watch(request: ClusterRequest, query: WatchQuery): void;
}
