/** Vendure: NestJS, GraphQL and TypeORM on MariaDB. Its worker takes jobs from BullMQ, and sends mails. */
import { type Application, inTurn, type Request } from '../deploy/application.js';

const ADMIN_PASSWORD = 'corpus-secret';
const SQUARE = '<svg xmlns="http://www.w3.org/2000/svg" width="8" height="8"><rect width="8" height="8"/></svg>';

const graphql =
  (path: string) =>
  (query: string, answer = '{"data":{'): Request => ({ path, body: { query }, answer });
const [shop, admin] = [graphql('/shop-api'), graphql('/admin-api')];

function upload(at: number): Request {
  const query = 'mutation ($file: Upload!) { createAssets(input: [{ file: $file }]) { __typename } }';
  const body = new FormData();
  body.set('operations', JSON.stringify({ query, variables: { file: null } }));
  body.set('map', '{"0":["variables.file"]}');
  body.set('0', new File([SQUARE], `square-${at}.svg`, { type: 'image/svg+xml' }));
  return { path: '/admin-api', body, answer: '"Asset"' };
}

export const VENDURE: Application = {
  name: 'vendure',
  source: 'benchmarks/applications/vendure',
  // One package, so one service.
  programs: [
    { name: 'server', service: 'store', args: ['main.cjs'] },
    { name: 'worker', service: 'store', args: ['main.cjs', 'worker'], ready: 'is ready\n' },
  ],
  instances: 1,
  env: { NODE_ENV: 'production', VENDURE_DISABLE_TELEMETRY: 'true', ADMIN_PASSWORD },
  database: 'mariadb',
  table: { name: 'product_translation', column: 'description', reader: 'server' },
  broker: 'redis',
  provider: 'mail',
  hasUploads: true,
  web: 'server',
  worker: 'worker',
  bugs: { 'cpu-limit': 'server' },
  async seed(send) {
    const login = `mutation { login(username: "admin", password: "${ADMIN_PASSWORD}") { __typename } }`;
    const token = (await send(admin(login, 'CurrentUser'))).headers.get('vendure-auth-token');
    const headers = { authorization: `Bearer ${token}`, 'apollo-require-preflight': 'true' };
    const lamp = '{ languageCode: en, name: "Lamp", slug: "lamp", description: "Bright" }';
    await send(admin(`mutation { createProduct(input: { translations: [${lamp}] }) { id } }`), headers);
    return headers;
  },
  requestsPerSecond: 3,
  request: (at) =>
    inTurn(at, [
      shop('{ products { items { name description } } }', 'Lamp'),
      shop(
        `mutation { registerCustomerAccount(input: { emailAddress: "c${at}@example.com" }) { __typename } }`,
        'Success',
      ),
      shop('{ product(slug: "lamp") { name description } }', 'Lamp'),
      admin('{ products { items { name } } }', 'Lamp'),
      upload(at),
    ]),
  badRequests: [
    shop('{ unknown }'),
    shop('{ product { id } }'),
    shop('{ products(options: { take: 9999 }) { totalItems } }'),
    admin('{'),
  ],
};
