/**
 * Directus: Express and Knex on MariaDB. Each request passes a rate limiter in Redis, and a flow calls a webhook for
 * each change of an article. Its `isolated-vm`, which only scripts use, is overridden by one with binaries for Node 24.
 */
import { randomUUID } from 'node:crypto';
import { type Application, inTurn, type Request } from '../deploy/application.js';

const TOKEN = 'corpus-token';
const ARTICLES = '/items/articles';
const FIELDS = [
  { field: 'id', type: 'integer', schema: { is_primary_key: true, has_auto_increment: true } },
  { field: 'title', type: 'string' },
  { field: 'summary', type: 'text' },
];

function upload(at: number): Request {
  const body = new FormData();
  body.set('file', new File([`Note ${at}`], `note-${at}.txt`, { type: 'text/plain' }));
  return { path: '/files', body, answer: `note-${at}.txt` };
}

export const DIRECTUS: Application = {
  name: 'directus',
  source: 'benchmarks/applications/directus',
  programs: [{ name: 'directus', args: ['main.mjs', 'start'] }],
  instances: 1,
  env: {
    NODE_ENV: 'production',
    TELEMETRY: 'false',
    AI_ENABLED: 'false',
    SERVE_APP: 'false',
    EMAIL_VERIFY_SETUP: 'false',
    SECRET: 'the-secret-of-directus-in-the-corpus',
    ADMIN_EMAIL: 'admin@example.com',
    ADMIN_PASSWORD: 'corpus-secret',
    ADMIN_TOKEN: TOKEN,
    DB_CLIENT: 'mysql',
    RATE_LIMITER_ENABLED: 'true',
    RATE_LIMITER_STORE: 'redis',
    // It answers 503 on a busy machine, which would be a second fault.
    PRESSURE_LIMITER_ENABLED: 'false',
    // The default also denies this machine, where the provider is.
    IMPORT_IP_DENY_LIST: '169.254.169.254',
  },
  setup: ['main.mjs', 'bootstrap'],
  database: 'mariadb',
  table: { name: 'articles', column: 'summary', reader: 'directus' },
  broker: 'redis',
  provider: 'api',
  hasUploads: true,
  web: 'directus',
  bugs: { 'redis-slow': 'directus' },
  only: [
    'database-stopped',
    'database-frozen',
    'table-locked',
    'broker-stopped',
    'service-killed',
    'connection-limit',
    'password-changed',
    'column-missing',
    'api-401',
    'disk-full',
    'redis-slow',
    'bad-requests',
    'idle',
  ],
  async seed(send, url) {
    const headers = { authorization: `Bearer ${TOKEN}` };
    await send(
      { path: '/collections', body: { collection: 'articles', schema: {}, meta: {}, fields: FIELDS } },
      headers,
    );
    await send({ path: ARTICLES, body: { title: 'Lamp', summary: 'Bright' } }, headers);
    const [flow, operation] = [randomUUID(), randomUUID()];
    const onUpdate = { type: 'action', scope: ['items.update'], collections: ['articles'] };
    const webhook = { key: 'webhook', type: 'request', options: { url, method: 'POST', body: '{{$trigger}}' } };
    await send({ path: '/flows', body: { id: flow, name: 'Notify', trigger: 'event', options: onUpdate } }, headers);
    await send(
      { path: '/operations', body: { id: operation, flow, position_x: 1, position_y: 1, ...webhook } },
      headers,
    );
    await send({ path: `/flows/${flow}`, method: 'PATCH', body: { operation } }, headers);
    return headers;
  },
  requestsPerSecond: 4,
  request: (at) =>
    inTurn<Request>(at, [
      { path: `${ARTICLES}?fields=title,summary`, answer: 'Lamp' },
      { path: `${ARTICLES}/1`, method: 'PATCH', body: { summary: `Edit ${at}` } },
      { path: `${ARTICLES}/1?fields=title,summary`, answer: 'Lamp' },
      upload(at),
    ]),
  badRequests: [
    { path: `${ARTICLES}/999` },
    { path: '/items/unknown' },
    { path: `${ARTICLES}?limit=-5` },
    { path: ARTICLES, body: '{' },
  ],
};
