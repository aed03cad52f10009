/** Unleash: Express and Knex on PostgreSQL. It calls a webhook for each change of a flag. */
import { type Application, inTurn, type Request } from '../deploy/application.js';

const TOKEN = '*:*.corpus';
const FLAGS = '/api/admin/projects/default/features';

export const UNLEASH: Application = {
  name: 'unleash',
  source: 'benchmarks/applications/unleash',
  programs: [{ name: 'unleash', args: ['node_modules/unleash-server/dist/server.js'] }],
  instances: 1,
  env: {
    NODE_ENV: 'production',
    TZ: 'UTC',
    HTTP_HOST: '127.0.0.1',
    DATABASE_SSL: 'false',
    CHECK_VERSION: 'false',
    SEND_TELEMETRY: 'false',
    INIT_ADMIN_API_TOKENS: TOKEN,
    UNLEASH_ALLOW_PRIVATE_URL_IN_INTEGRATION: 'true',
  },
  database: 'postgres',
  table: { name: 'features', column: 'description', reader: 'unleash' },
  provider: 'api',
  web: 'unleash',
  bugs: { crowd: 'unleash', 'member-starved': 'unleash', 'member-way-slow': 'unleash' },
  async seed(send, url) {
    const headers = { authorization: TOKEN };
    const webhook = { provider: 'webhook', enabled: true, parameters: { url }, events: ['feature-metadata-updated'] };
    await send({ path: '/api/admin/addons', body: webhook }, headers);
    await send({ path: FLAGS, body: { name: 'checkout' } }, headers);
    return headers;
  },
  requestsPerSecond: 4,
  request: (at) =>
    inTurn<Request>(at, [
      { path: '/api/admin/projects' },
      { path: `${FLAGS}/checkout` },
      { path: '/api/admin/projects/default/overview' },
      { path: `${FLAGS}/checkout`, method: 'PUT', body: { name: 'checkout', description: `Edit ${at}` } },
    ]),
  badRequests: [{ path: `${FLAGS}/unknown` }, { path: FLAGS, body: { name: 'checkout' } }, { path: FLAGS, body: '{' }],
};
