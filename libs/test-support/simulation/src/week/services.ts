/** The services of the week: their work, what it calls, and what is always wrong with it. */
import { DESTINATION } from '@muster/contracts';
import { IDLE_PER_SECOND, STRAYS } from '../member/clients.js';
import { type Failure, type MetError, UNROUTED } from '../member/work.js';
import type { Rhythm } from './rates.js';

/** A number is an HTTP status below 500. `unmatched` is the 404 of a path without a route. */
export type Answer = Failure | number | 'unmatched';

export interface Call {
  /** A `*` stands for the number of one of `hosts`. */
  readonly to: string;
  /** Where the target is a service. */
  readonly service?: string;
  readonly route?: string;
  /** The operation, if the call writes to a database. */
  readonly write?: string;
  readonly ms?: number;
  readonly hosts?: number;
  /** The work succeeds without it. */
  readonly isOptional?: boolean;
  /** The work answers with this status if the call fails, in place of failing itself. */
  readonly refusal?: number;
  readonly failedShare?: number;
}

export interface Work {
  readonly name: string;
  /** From outside the fleet. */
  readonly perSecond?: number;
  readonly everySeconds?: number;
  readonly calls?: readonly Call[];
  /** Shares of other answers than a success. */
  readonly usual?: readonly (readonly [Answer, number])[];
  /** Shares of the successful work that catch an error. */
  readonly caught?: readonly (readonly [MetError, number])[];
  /** The Kafka topic whose records it handles, and the one to which it sends a record when it ends well. */
  readonly reads?: string;
  readonly sends?: string;
  /** The six characters by which senders and coordinators know the pattern of a message handler. */
  readonly digest?: string;
}

export interface Service {
  readonly size: number;
  readonly rhythm?: Rhythm;
  readonly work: readonly Work[];
}

export const bug = (place: string): Failure => ({
  class: 'bug',
  code: '500',
  error: `TypeError: Cannot read properties of undefined (reading '${place}')`,
  at: `${place} (${place}.js:41)`,
});
export const REFUSED: Failure = { class: 'connect', code: 'ECONNREFUSED', error: 'Error: connect ECONNREFUSED' };
export const RESET: Failure = { class: 'connect', code: 'ECONNRESET', error: 'Error: read ECONNRESET' };
export const TIMEOUT: Failure = { class: 'timeout', code: 'timeout' };
export const UNAVAILABLE: Failure = { class: 'remote', code: '503' };
export const READ_ONLY: Failure = { class: 'remote', code: 'READONLY', error: 'ReplyError: READONLY' };

export const logged = (name: string, message: string): MetError => ({ source: 'log', name, message });
export const ERROR_REPLY: MetError = { source: 'thrown', name: 'RpcException' };
export const BAD_DATE = logged('RangeError', 'Invalid time value');

export const DATABASE: Call = { to: 'postgres://db:5432', ms: 6, failedShare: 0.00001 };
export const CONTENT: Call = { to: 'postgres://content-db:5432', ms: 12, failedShare: 0.00001 };
export const SESSIONS: Call = { to: 'redis://sessions:6379', ms: 1 };
export const ANALYTICS: Call = {
  to: 'https://analytics.example.com:443',
  ms: 25,
  isOptional: true,
  failedShare: 0.002,
};
export const PROVIDER: Call = { to: 'https://api.pay.example.com:443', ms: 350, failedShare: 0.001 };
export const MAIL: Call = { to: 'smtp://mail.example.com:587', ms: 200, failedShare: 0.005 };
export const CUSTOMERS: Call = { to: 'https://hooks.customer-*.example:443', ms: 180, hosts: 40 };
export const SEATS: Call = { to: 'redis://seats:6379', ms: 1, refusal: 400 };
export const BOOKKEEPING: Call = { ...DATABASE, write: 'INSERT entries' };
const SITES: Call = { to: 'https://www.site-*.example:443', ms: 300, hosts: 200, isOptional: true };
const MODEL: Call = { to: 'https://api.model.example.com:443', ms: 8000, failedShare: 0.005 };

const to = (service: string, route: string): Call => ({ to: `http://${service}:80`, service, route });
const message = (route: string, digest: string): Call => ({
  to: `${DESTINATION}://${digest}`,
  service: 'tickets',
  route,
});
/** The gateway answers these two with 200, whatever their reply is. */
const FIND_EVENT: Call = { ...message('handler Events.find', 'events'), isOptional: true };
export const BOOK: Call = { ...message('handler Bookings.create', 'bookng'), isOptional: true };
const REGISTER = message('handler Users.register', 'regist');
const [PRODUCT, SESSION, ORDER] = [
  to('catalog', 'GET /products/:id'),
  to('auth', 'GET /session'),
  to('orders', 'POST /orders'),
];
const work = (name: string, perSecond: number, calls: Call[], ...usual: [Answer, number][]): Work => ({
  name,
  perSecond,
  calls,
  usual,
});
/** A public service has a route that is idle most of the time, and scanners, which get 404 or a redirect. */
const PUBLIC = [
  work('GET /help', IDLE_PER_SECOND, []),
  work(UNROUTED, STRAYS.perSecond, [], [301, STRAYS.redirectedShare], ['unmatched', 1]),
];

export const SERVICES: Readonly<Record<string, Service>> = {
  web: {
    size: 3,
    work: [
      work('GET /products/:id', 20, [PRODUCT], [404, 0.02], [304, 0.15], [bug('variant'), 0.0002]),
      work('GET /search', 6, [to('search', 'GET /search')]),
      work('GET /account', 3, [SESSION], [302, 0.2]),
      work('POST /login', 0.5, [SESSIONS], [401, 0.15], [303, 1]),
      work('POST /checkout', 1.5, [ORDER, ANALYTICS], [422, 0.05]),
      ...PUBLIC,
    ],
  },
  'mobile-api': {
    size: 2,
    rhythm: 'apps',
    work: [
      work('GET /feed', 12, [SESSION, ANALYTICS], [401, 0.04]),
      work('PUT /cart', 2, [DATABASE], [409, 0.1]),
      work('GET /v1/profile', 0.02, [DATABASE]),
      ...PUBLIC,
    ],
  },
  blog: {
    size: 2,
    rhythm: 'readers',
    work: [work('GET /articles/:slug', 8, [CONTENT], [404, 0.03], [301, 0.05]), ...PUBLIC],
  },
  'partner-api': {
    size: 2,
    rhythm: 'partners',
    work: [
      work('POST /webhooks/shipping', 7, [DATABASE], [400, 0.01]),
      work('GET /prices', 4, [CONTENT], [429, 0.05]),
      ...PUBLIC,
    ],
  },
  admin: {
    size: 1,
    rhythm: 'office',
    work: [
      work('GET /orders', 1, [DATABASE], [403, 0.02]),
      work('GET /export', 1 / 15, [DATABASE], [bug('column'), 0.1]),
    ],
  },
  previews: { size: 1, work: [work('GET /preview', 1, [SITES])] },
  assistant: { size: 1, work: [work('POST /chat', 0.3, [MODEL])] },
  reviews: { size: 2, work: [work('GET /reviews/:id', 6, [CONTENT], [bug('author'), 0.02])] },
  coupons: { size: 1, work: [work('GET /coupons/:code', 5, [], [404, 0.4])] },
  recommendations: { size: 1, work: [work('GET /similar/:id', 0, [CONTENT])] },
  auth: { size: 2, work: [work('GET /session', 0, [SESSIONS])] },
  catalog: { size: 2, work: [work('GET /products/:id', 0, [CONTENT])] },
  search: {
    size: 2,
    work: [
      {
        ...work('GET /search', 0, [CONTENT], [bug('facet'), 0.0005]),
        caught: [[logged('SyntaxError', 'Unexpected end of query'), 0.01]],
      },
    ],
  },
  orders: {
    size: 2,
    work: [
      {
        ...work('POST /orders', 0, [DATABASE, to('stock', 'POST /reservations'), to('payments', 'POST /charges')]),
        sends: 'orders',
      },
    ],
  },
  stock: { size: 1, work: [work('POST /reservations', 0, [DATABASE], [409, 0.03])] },
  payments: { size: 2, work: [work('POST /charges', 0, [PROVIDER], [402, 0.06])] },
  webhooks: { size: 1, work: [work('handler of queue webhooks', 2, [DATABASE, CUSTOMERS])] },
  mailer: { size: 1, work: [work('handler of queue mails', 1, [MAIL])] },
  thumbnails: { size: 1, work: [work('handler of queue images', 0.5, [], [bug('width'), 0.05])] },
  files: {
    size: 2,
    work: [
      { ...work('GET /files/:id', 9, [CONTENT], [404, 0.04], [403, 0.01], [304, 0.2]), caught: [[BAD_DATE, 0.002]] },
      work('GET /thumbnails/:id', 6, [], [404, 0.01]),
      work('POST /files', 0.8, [DATABASE], [413, 0.03], [415, 0.05]),
      work('GET /v1/folders', 3, [CONTENT]),
      work('GET /v2/folders', 0, [CONTENT]),
      work('GET /shares/:id', 2, [CONTENT], [410, 0.25]),
      work('GET /s/:id', 0, [CONTENT], [410, 0.25]),
      work('GET /quota', 2, [DATABASE]),
      work('GET /account/quota', 0, [DATABASE]),
      work('GET /feed.xml', 1, [CONTENT]),
      work('GET /tips', 1.5, []),
      ...PUBLIC,
    ],
  },
  'tickets-api': {
    size: 2,
    work: [
      work('GET /events/:id', 8, [FIND_EVENT]),
      work('POST /bookings', 3, [BOOK]),
      work('POST /users', 0.01, [REGISTER]),
      ...PUBLIC,
    ],
  },
  tickets: {
    size: 2,
    work: [
      { ...work('handler Events.find', 0, [CONTENT], [404, 0.03]), digest: 'events' },
      { ...work('handler Bookings.create', 0, [SEATS], [409, 0.08]), digest: 'bookng', sends: 'bookings' },
      { ...work('handler Users.register', 0, [DATABASE], [400, 0.2]), digest: 'regist' },
    ],
  },
  ledger: {
    size: 2,
    work: [
      { ...work('handler of topic orders', 0, [BOOKKEEPING]), reads: 'orders', sends: 'invoices' },
      {
        ...work('handler of topic bookings', 0, [BOOKKEEPING]),
        reads: 'bookings',
        caught: [[logged('Error', 'Unknown currency'), 0.005]],
      },
    ],
  },
  reports: {
    size: 1,
    work: [
      { name: 'job Invoices.send', everySeconds: 300, calls: [DATABASE], usual: [[bug('lock'), 0.02]] },
      { name: 'job Sitemap.write', everySeconds: 3600, calls: [CONTENT] },
    ],
  },
};

export const isMessage = (to: string): boolean => to.startsWith(DESTINATION);
