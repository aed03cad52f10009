/** The incidents of a week. Each harms users. Every kind comes once, and some twice. */
import type { Member } from '../member/member.js';
import type { MetError } from '../member/work.js';
import type { SeededRandom } from '../seeded-random.js';
import { type Calendar, HOUR, MINUTE } from './calendar.js';
import { type Effect, rollout, type Script, type WeekEvent } from './event.js';
import {
  BOOK,
  BOOKKEEPING,
  bug,
  CONTENT,
  CUSTOMERS,
  DATABASE,
  logged,
  MAIL,
  PROVIDER,
  READ_ONLY,
  REFUSED,
  SEATS,
  SESSIONS,
  TIMEOUT,
  UNAVAILABLE,
} from './services.js';

const COUNT = 40;
const FIRST_AFTER = 12 * HOUR;

type Scripted = (seconds: number, version: string) => Script;
type Kind = readonly [name: string, harm: 'outage' | 'partial', minutes: number, script: Effect | Scripted];

/** Comes with a version, and ends with the next. */
const released =
  (service: string, effect: Effect): Scripted =>
  (seconds, version) => ({
    effects: [{ ...effect, service, version }],
    actions: [...rollout(service, version), ...rollout(service, `${version}.1`, seconds - 30)],
  });

const crashed =
  (service: string): Scripted =>
  (seconds) => {
    let members: Member[] = [];
    return {
      actions: [
        [0, (fleet) => (members = fleet.serving(service)).forEach((one) => fleet.crash(one))],
        [seconds, (fleet) => members.forEach(({ version, record }) => fleet.start(service, version, record.nodeId))],
      ],
    };
  };

const LOST_WRITE: MetError = {
  source: 'call',
  name: 'DatabaseError',
  code: '23502',
  via: BOOKKEEPING.to,
  operation: BOOKKEEPING.write,
  isWrite: true,
};

const KINDS: readonly Kind[] = [
  ['nearly every answer is 403', 'outage', 15, { service: 'mobile-api', answer: 403, share: 0.97 }],
  ['every request is redirected', 'outage', 15, { service: 'web', answer: 301 }],
  ['every article is 400', 'outage', 20, { service: 'blog', answer: 400 }],
  [
    'a route becomes 404',
    'outage',
    20,
    released('partner-api', { route: 'POST /webhooks/shipping', answer: 'unmatched' }),
  ],
  ['every login is refused', 'outage', 20, { service: 'web', route: 'POST /login', answer: 401 }],
  ['the ingress breaks', 'outage', 15, { times: 0 }],
  ['failures rise from 0 to 5 %', 'partial', 90, { service: 'catalog', answer: bug('price'), share: 0.05 }],
  ['5 % of orders fail', 'partial', 90, { service: 'orders', answer: bug('voucher'), share: 0.05 }],
  ['chronic failures grow', 'partial', 60, { service: 'reviews', answer: bug('author'), share: 0.25 }],
  ['all webhooks fail', 'partial', 20, { to: CUSTOMERS.to, answer: TIMEOUT }],
  ['the payment provider is down', 'outage', 15, { to: PROVIDER.to, answer: UNAVAILABLE }],
  ['the payment provider fails 30 %', 'partial', 20, { to: PROVIDER.to, answer: UNAVAILABLE, share: 0.3 }],
  ['the database is down', 'outage', 8, { to: DATABASE.to, answer: REFUSED }],
  ['the database times out', 'outage', 8, { to: CONTENT.to, answer: TIMEOUT }],
  ['the database is slow', 'partial', 15, { to: DATABASE.to, moreMs: 4000 }],
  ['Redis is down', 'outage', 8, { to: SESSIONS.to, answer: REFUSED }],
  ['the mail server is down', 'partial', 20, { to: MAIL.to, answer: REFUSED }],
  ['a service crashes', 'outage', 8, crashed('auth')],
  ['a version fails a route', 'outage', 10, released('search', { answer: bug('query') })],
  ['a bug beside the old one', 'outage', 15, { service: 'mobile-api', route: 'PUT /cart', answer: bug('total') }],
  ['one member fails', 'partial', 15, { service: 'catalog', isOneMember: true, answer: bug('cache') }],
  ['a job fails every run', 'partial', 90, { route: 'job Invoices.send', answer: bug('tax') }],
  ['a third of the files are gone', 'partial', 30, { route: 'GET /files/:id', answer: 404, share: 1 / 3 }],
  [
    'a version refuses half of the uploads',
    'partial',
    30,
    released('files', { route: 'POST /files', answer: 415, share: 0.5 }),
  ],
  ['the links to a route lead nowhere', 'partial', 30, { route: 'GET /thumbnails/:id', times: 0 }],
  ['Redis refuses writes behind a 200', 'outage', 15, { to: SEATS.to, answer: READ_ONLY }],
  ['every reply is an error behind a 200', 'outage', 15, { route: 'handler Events.find', answer: 404 }],
  ['a third of the replies are lost behind a 200', 'partial', 20, { to: BOOK.to, answer: TIMEOUT, share: 1 / 3 }],
  ['a handler throws behind a 200', 'outage', 15, { route: BOOK.route!, answer: bug('seat') }],
  [
    'a version catches a new error',
    'partial',
    30,
    released('catalog', { met: logged('TypeError', 'price.round is not a function'), share: 0.5 }),
  ],
  ['a consumer catches its failed writes', 'outage', 20, released('ledger', { to: BOOKKEEPING.to, met: LOST_WRITE })],
  ['a version sends no records', 'outage', 30, released('orders', { sendsTo: null })],
];

export function incidentsIn(calendar: Calendar, random: SeededRandom): WeekEvent[] {
  return [...KINDS, ...random.sample(KINDS, COUNT - KINDS.length)].map(([name, harm, minutes, script]) => {
    const seconds = Math.round(minutes * MINUTE * random.between(0.7, 1.3));
    const period = calendar.free(seconds, (second) => second > FIRST_AFTER);
    return {
      name,
      harm,
      ...period,
      ...(typeof script === 'function' ? script(seconds, `1.${period.from}`) : { effects: [script] }),
    };
  });
}
