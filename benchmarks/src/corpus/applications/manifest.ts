/**
 * Manifest: NestJS and TypeORM on PostgreSQL, as a shop for tickets. Two instances run behind Muster's gateway. Customers
 * come in visits, and each booking calls a webhook. Five kinds of request are rare: each is one of forty.
 */
import { createHmac } from 'node:crypto';
import { type Application, inTurn, type Request, type Send } from '../deploy/application.js';
import type { Env } from '../deploy/deployment.js';

export const LOGIN = '/api/auth/customers/login';
const VISIT_LENGTH = 8;
const CUSTOMER_COUNT = 40;
const LOGIN_KEY = 'first-key';
const CONCERTS = '/api/collections/concerts';
const BOOKINGS = '/api/collections/bookings';
const REVIEWS = '/api/collections/reviews';

export const customerOf = (visit: number): { email: string; password: string } => ({
  email: `customer-${visit % CUSTOMER_COUNT}@example.com`,
  password: 'Lamp-harbour-47',
});

/** The customer of a visit has signed in before, and has the token that Manifest gives out. */
function loginOf(visit: number): Env {
  const signed = [
    { alg: 'HS256', typ: 'JWT' },
    { email: customerOf(visit).email, entitySlug: 'customers' },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return { authorization: `Bearer ${signed}.${createHmac('sha256', LOGIN_KEY).update(signed).digest('base64url')}` };
}

async function seed(send: Send): Promise<Env> {
  const create = async (path: string, body: object, headers?: Env): Promise<Env> =>
    JSON.parse((await send({ path, body }, headers)).text) as Env;
  for (let at = 0; at < CUSTOMER_COUNT; at++) await create('/api/auth/customers/signup', customerOf(at));
  const login = loginOf(0);
  for (let at = 0; at < 30; at++) await create(CONCERTS, { title: `Quartet ${at}`, cents: 2500 + at }, login);
  const concert = await create(CONCERTS, { title: 'Quartet at night', cents: 4000 }, login);
  const booking = await create(BOOKINGS, { seats: 2, concertId: concert['id'] }, login);
  return { 'x-concert': concert['id']!, 'x-booking': booking['id']! };
}

function receiptOf(at: number): FormData {
  const form = new FormData();
  form.set('entity', 'bookings');
  form.set('property', 'receipt');
  form.set('file', new File(['Paid'], `receipt-${at}.txt`, { type: 'text/plain' }));
  return form;
}

const rareRequest = (visit: number): Request =>
  inTurn<Request>(visit, [
    { path: LOGIN, body: customerOf(visit), answer: 'token' },
    { path: REVIEWS, body: { text: `A fine evening, number ${visit}`, stars: 1 + (visit % 4) } },
    { path: '/api/upload/file', body: receiptOf(visit) },
    { path: '/api/endpoints/bookings/$(x-booking)/refund', body: {}, answer: 'isRefunded' },
    { path: '/api/collections/subscribers', body: { address: `fan-${visit}@example.com` } },
  ]);

function request(at: number): Request {
  const visit = Math.floor(at / VISIT_LENGTH);
  const step = inTurn<Request>(at, [
    { path: '/api/auth/customers/me', answer: customerOf(visit).email },
    { path: CONCERTS, answer: 'Quartet' },
    { path: `${CONCERTS}?title_like=%25night%25`, answer: 'at night' },
    { path: `${CONCERTS}/$(x-concert)`, answer: 'at night' },
    { path: REVIEWS },
    { path: BOOKINGS, body: { seats: 1 + (visit % 4) } },
    { path: `${BOOKINGS}?relations=concert`, answer: 'seats' },
    rareRequest(visit),
  ]);
  return { ...step, headers: { ...loginOf(visit), 'x-forwarded-for': `198.51.100.${visit % CUSTOMER_COUNT}` } };
}

export const MANIFEST: Application = {
  name: 'manifest',
  source: 'benchmarks/applications/manifest',
  programs: [{ name: 'tickets', args: ['main.cjs'] }],
  instances: 2,
  env: {
    NODE_ENV: 'production',
    TOKEN_SECRET_KEY: LOGIN_KEY,
    REQUESTS_PER_MINUTE: '100000',
    S3_BUCKET: 'receipts',
    S3_REGION: 'eu-central-1',
    S3_ACCESS_KEY_ID: 'key',
    S3_SECRET_ACCESS_KEY: 'secret',
  },
  database: 'postgres',
  table: { name: 'concert', column: 'cents', reader: 'tickets' },
  provider: 'api',
  hasBucket: true,
  web: 'tickets',
  isBehindGateway: true,
  // All of its faults are in `faults/of-manifest.ts`.
  only: [],
  seed,
  requestsPerSecond: 8,
  visitLength: VISIT_LENGTH,
  request,
  badRequests: [
    { path: `${CONCERTS}/00000000-0000-4000-8000-000000000000` },
    { path: `${CONCERTS}?colour_eq=red` },
    { path: '/api/collections/subscribers', body: { address: 'not an address' } },
  ],
};
