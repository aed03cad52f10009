/** A healthy service whose times vary widely, with a cache, a cold start and a queue for batches. */
import { type Application, inTurn, type Request } from '../deploy/application.js';

/** Most documents are popular, and so in the cache. */
export const documentPath = (): string =>
  `/documents/${Math.floor(Math.random() < 0.03 ? 1e9 * Math.random() : 100 ** Math.random())}`;

export const SEARCH: Request = { path: '/search', timeoutMs: 60_000 };
export const indexing = (jobs: number, pages: number): Request => ({
  ...SEARCH,
  path: `/index?jobs=${jobs}&pages=${pages}`,
  method: 'POST',
});

export const ARCHIVE: Application = {
  name: 'archive',
  source: 'benchmarks/applications/archive',
  programs: [{ name: 'archive', args: ['main.cjs'] }],
  instances: 2,
  database: 'postgres',
  broker: 'redis',
  web: 'archive',
  hasNoJobs: true,
  only: ['restart-after-burst', 'burst-after-restart', 'burst-in-batch'],
  requestsPerSecond: 8,
  request: (at) =>
    at % 2 === 0 ? { ...SEARCH, path: documentPath() } : inTurn(at >> 1, [SEARCH, SEARCH, SEARCH, indexing(1, 1)]),
  badRequests: [],
};
