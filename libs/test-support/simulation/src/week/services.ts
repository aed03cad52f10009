/** The twenty services of the week: their work, what it calls, and what is always wrong with it. */
import type { Failures } from '@muster/contracts';
import type { Rhythm } from './rates.js';

export type Failure = Pick<Failures, 'class' | 'code' | 'error' | 'via' | 'at'>;
/** A number is an HTTP status below 500. `unmatched` is the 404 of a path without a route. */
export type Answer = Failure | number | 'unmatched';

export interface Call {
  /** A `*` stands for the number of one of `hosts`. */
  readonly to: string;
  /** Where the target is a service. */
  readonly route?: string;
  readonly ms?: number;
  readonly hosts?: number;
  /** The work succeeds without it. */
  readonly isOptional?: boolean;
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
  via: '',
});
export const REFUSED: Failure = { class: 'connect', code: 'ECONNREFUSED', error: 'Error: connect ECONNREFUSED' };
export const RESET: Failure = { class: 'connect', code: 'ECONNRESET', error: 'Error: read ECONNRESET' };
export const TIMEOUT: Failure = { class: 'timeout', code: 'timeout' };
export const UNAVAILABLE: Failure = { class: 'remote', code: '503' };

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
const SITES: Call = { to: 'https://www.site-*.example:443', ms: 300, hosts: 200, isOptional: true };
const MODEL: Call = { to: 'https://api.model.example.com:443', ms: 8000, failedShare: 0.005 };

const to = (service: string, route: string): Call => ({ to: `http://${service}:80`, route });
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

export const SERVICES: Readonly<Record<string, Service>> = {
  web: {
    size: 3,
    work: [
      work('GET /products/:id', 20, [PRODUCT], [404, 0.02], [304, 0.15], [bug('variant'), 0.0002]),
      work('GET /search', 6, [to('search', 'GET /search')]),
      work('GET /account', 3, [SESSION], [302, 0.2]),
      work('POST /login', 0.5, [SESSIONS], [401, 0.15], [303, 1]),
      work('POST /checkout', 1.5, [ORDER, ANALYTICS], [422, 0.05]),
    ],
  },
  'mobile-api': {
    size: 2,
    rhythm: 'apps',
    work: [
      work('GET /feed', 12, [SESSION, ANALYTICS], [401, 0.04]),
      work('PUT /cart', 2, [DATABASE], [409, 0.1]),
      work('GET /v1/profile', 0.02, [DATABASE]),
    ],
  },
  blog: { size: 2, rhythm: 'readers', work: [work('GET /articles/:slug', 8, [CONTENT], [404, 0.03], [301, 0.05])] },
  'partner-api': {
    size: 2,
    rhythm: 'partners',
    work: [work('POST /webhooks/shipping', 7, [DATABASE], [400, 0.01]), work('GET /prices', 4, [CONTENT], [429, 0.05])],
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
  search: { size: 2, work: [work('GET /search', 0, [CONTENT], [bug('facet'), 0.0005])] },
  orders: {
    size: 2,
    work: [work('POST /orders', 0, [DATABASE, to('stock', 'POST /reservations'), to('payments', 'POST /charges')])],
  },
  stock: { size: 1, work: [work('POST /reservations', 0, [DATABASE], [409, 0.03])] },
  payments: { size: 2, work: [work('POST /charges', 0, [PROVIDER], [402, 0.06])] },
  webhooks: { size: 1, work: [work('handler of queue webhooks', 2, [DATABASE, CUSTOMERS])] },
  mailer: { size: 1, work: [work('handler of queue mails', 1, [MAIL])] },
  thumbnails: { size: 1, work: [work('handler of queue images', 0.5, [], [bug('width'), 0.05])] },
  reports: {
    size: 1,
    work: [
      { name: 'job Invoices.send', everySeconds: 300, calls: [DATABASE], usual: [[bug('lock'), 0.02]] },
      { name: 'job Sitemap.write', everySeconds: 3600, calls: [CONTENT] },
    ],
  },
};

export const isRequest = (name: string): boolean => !name.startsWith('handler ') && !name.startsWith('job ');
