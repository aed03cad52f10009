/**
 * NocoDB: NestJS and Knex on PostgreSQL, with a cache and a Bull queue in Redis, and attachments in a bucket. Staff come
 * in visits, and read and write orders. A worker calls a webhook for each new order.
 */
import { type Application, inTurn, type Program, type Request, type Send } from '../deploy/application.js';
import type { Env } from '../deploy/deployment.js';
import { upload } from './ghost.js';

const OWNER = { email: 'ann@example.com', password: 'Lamp-harbour-47' };
const VISIT_LENGTH = 8;
const META = '/api/v2/meta';
export const ORDERS = '/api/v2/tables/$(x-orders)/records';
const PRODUCTS = '/api/v2/tables/$(x-products)/records';

const programOf = (name: string, isWorker: boolean): Program => ({
  name,
  args: ['main.cjs'],
  env: { NC_WORKER_CONTAINER: String(isWorker) },
  ready: 'NocoDB is ready',
});

const tableOf = (title: string, text: string, number: string): object => ({
  title,
  table_name: title.toLowerCase(),
  columns: [
    { title: 'Id', column_name: 'id', uidt: 'ID' },
    { title: text, column_name: text.toLowerCase(), uidt: 'SingleLineText', pv: true },
    { title: number, column_name: number.toLowerCase(), uidt: 'Number' },
  ],
});

const hookTo = (url: string): object => ({
  title: 'Tell the warehouse',
  version: 'v3',
  event: 'after',
  operation: ['insert'],
  active: true,
  notification: { type: 'URL', payload: { method: 'POST', path: url, body: '{{ json event }}', headers: [] } },
});

export const orderOf = (at: number): object => ({ Customer: `Customer ${at % 40}`, Cents: 500 + at });

async function seed(send: Send, providerUrl = ''): Promise<Env> {
  const read = async (path: string, body: object, headers?: Env): Promise<Env> =>
    JSON.parse((await send({ path, body }, headers)).text) as Env;
  const login = { 'xc-auth': (await read('/api/v1/auth/user/signup', OWNER))['token']! };
  const create = async (path: string, body: object): Promise<string> => (await read(path, body, login))['id']!;
  const base = await create(`${META}/bases`, { title: 'Shop' });
  const orders = await create(`${META}/bases/${base}/tables`, tableOf('Orders', 'Customer', 'Cents'));
  const products = await create(`${META}/bases/${base}/tables`, tableOf('Products', 'Name', 'Stock'));
  const headers = { ...login, 'x-base': base, 'x-orders': orders, 'x-products': products };
  const numbers = Array.from({ length: 100 }, (_, at) => at);
  await send({ path: PRODUCTS, body: numbers.map((at) => ({ Name: `Lamp ${at}`, Stock: at })) }, headers);
  await send({ path: ORDERS, body: numbers.map(orderOf) }, headers);
  await create(`${META}/tables/${orders}/hooks`, hookTo(providerUrl));
  // The first request of each kind loads code and fills the cache.
  for (let at = 0; at < VISIT_LENGTH; at++) await send(request(at), headers);
  return headers;
}

function request(at: number): Request {
  const step = inTurn<Request>(at, [
    { path: '/api/v1/auth/user/me', answer: OWNER.email },
    { path: `${META}/bases/$(x-base)/tables`, answer: 'Orders' },
    { path: `${ORDERS}?limit=25`, answer: 'Customer' },
    { path: `${PRODUCTS}?where=(Name,like,Lamp%204)`, answer: 'Lamp 4' },
    { path: ORDERS, body: orderOf(at) },
    upload('/api/v2/storage/upload', 'file', new File(['Paid'], `receipt-${at}.txt`, { type: 'text/plain' })),
    { path: PRODUCTS, method: 'PATCH', body: { Id: 1 + (at % 100), Stock: at } },
    { path: `${ORDERS}/${1 + (at % 100)}`, answer: 'Customer' },
  ]);
  return { ...step, headers: { 'x-forwarded-for': `198.51.100.${Math.floor(at / VISIT_LENGTH) % 60}` } };
}

export const NOCODB: Application = {
  name: 'nocodb',
  source: 'benchmarks/applications/nocodb',
  programs: [programOf('tables', false), programOf('worker', true)],
  instances: 1,
  env: {
    NODE_ENV: 'production',
    NC_DISABLE_TELE: 'true',
    NC_DISABLE_ERR_REPORTS: 'true',
    NC_ALLOW_LOCAL_HOOKS: 'true',
    NC_AUTH_JWT_SECRET: 'first-key',
    NC_S3_BUCKET_NAME: 'receipts',
    NC_S3_REGION: 'eu-central-1',
    NC_S3_FORCE_PATH_STYLE: 'true',
    NC_S3_ACCESS_KEY: 'key',
    NC_S3_ACCESS_SECRET: 'secret',
  },
  database: 'postgres',
  broker: 'redis',
  provider: 'api',
  hasBucket: true,
  web: 'tables',
  worker: 'worker',
  listensEarly: true,
  // All of its faults are in `faults/of-nocodb.ts`.
  only: [],
  seed,
  requestsPerSecond: 5,
  visitLength: VISIT_LENGTH,
  request,
  badRequests: [
    { path: `${ORDERS}/999999` },
    { path: `${ORDERS}?where=(Colour,eq,red)` },
    { path: '/api/v1/auth/user/signin', body: { email: 'nobody@example.com', password: 'guessed-it-wrong' } },
  ],
};
