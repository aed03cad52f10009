/** What Nest cannot know of the coordinator's API, for `/docs`. Loaded when the document is first asked for. */
import type { ApiDocument } from '@muster/service-host';
import { clusterPaths } from './cluster-paths.js';
import { raftPaths } from './raft-paths.js';

export function describeCoordinatorApi(document: ApiDocument): void {
  document.components = {
    ...document.components,
    securitySchemes: { clusterSecret: { type: 'http', scheme: 'bearer', description: 'cluster.secret' } },
  };
  Object.assign(document.paths, clusterPaths(), raftPaths());
}
