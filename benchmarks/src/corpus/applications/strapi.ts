/** Strapi: Koa and Knex on PostgreSQL, with generated routes for two content types, and without its admin panel. */
import { type Application, inTurn, type Request } from '../deploy/application.js';

const ARTICLES: Request = { path: '/api/articles', answer: 'Lamp' };
const COMMENT: Request = { path: '/api/comments', body: { data: { text: 'Bright' } } };
const SEARCH: Request = { path: '/api/comments?filters[text][$containsi]=broken' };

function upload(at: number): Request {
  const body = new FormData();
  body.set('files', new File([`Note ${at}`], `note-${at}.txt`, { type: 'text/plain' }));
  return { path: '/api/upload', body };
}

export const STRAPI: Application = {
  name: 'strapi',
  source: 'benchmarks/applications/strapi',
  programs: [{ name: 'strapi', args: ['main.cjs'] }],
  instances: 1,
  env: { NODE_ENV: 'production', STRAPI_TELEMETRY_DISABLED: 'true', JWT_SECRET: 'the-secret-of-strapi-in-the-corpus' },
  database: 'postgres',
  table: { name: 'articles', column: 'title', reader: 'strapi' },
  hasUploads: true,
  web: 'strapi',
  hasNoJobs: true,
  // Its own are in `faults/of-strapi.ts`.
  only: ['database-frozen', 'table-locked', 'disk-full'],
  requestsPerSecond: 4,
  request: (at) => inTurn(at, [ARTICLES, COMMENT, SEARCH, ARTICLES, COMMENT, upload(at)]),
  badRequests: [],
};
