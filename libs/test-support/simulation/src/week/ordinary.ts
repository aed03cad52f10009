/** The events of a week for which nobody wants to be woken. */
import type { Member } from '../member/member.js';
import { UNROUTED } from '../member/work.js';
import type { SeededRandom } from '../seeded-random.js';
import { type Calendar, DAY, HOUR, isOfficeTime, MINUTE, type Period } from './calendar.js';
import { type Action, type Effect, rollout, type WeekEvent } from './event.js';
import { ANALYTICS, type Answer, BAD_DATE, bug, CONTENT, DATABASE, REFUSED, SERVICES } from './services.js';

const repeated = <T>(count: number, make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at));
const event = (name: string, period: Period, ...effects: Effect[]): WeekEvent => ({ name, ...period, effects });
const ANNOUNCED: readonly Action[] = [[-MINUTE, (fleet) => fleet.announce('dependency/db:5432', 10 * MINUTE)]];

/** A process that gets no traffic. */
function visit(service: string, nodeId: string, from: number, until: number, end: 'stop' | 'crash' = 'stop'): Action[] {
  let member: Member;
  return [
    [from, (fleet) => void ((member = fleet.start(service, undefined, nodeId)).isServing = false)],
    [until, (fleet) => fleet[end](member)],
  ];
}

/** Those at fixed times, and the long ones. They are planned first. */
export function scheduledIn(calendar: Calendar): WeekEvent[] {
  const daily = repeated(7, (day): WeekEvent[] => {
    const at = (hour: number, seconds: number): Period => calendar.at(day * DAY + hour * HOUR, seconds);
    return [
      { ...event('backup', at(2, 3 * MINUTE), { to: DATABASE.to, moreMs: 500 }), actions: ANNOUNCED },
      { name: 'cron process', ...at(5, 20), actions: visit('reports', `cron-${day}`, 0, 20) },
      { name: 'autoscaler', ...at(7.5, 10), actions: [[0, (fleet) => void fleet.start('web')]] },
      { name: 'autoscaler', ...at(22, 10), actions: [[0, (fleet) => fleet.stop(fleet.serving('web')[0]!)]] },
    ];
  });
  const retired = calendar.free(20 * MINUTE, (second) => second > 2 * DAY && isOfficeTime(second));
  const unused = { service: 'coupons', times: 0 };
  return [
    ...daily.flat(),
    {
      ...event('retired service', retired, unused),
      actions: [[20 * MINUTE, (fleet) => fleet.serving('coupons').forEach((one) => fleet.stop(one))]],
    },
    event('retired service', { from: retired.until, until: Infinity }, unused),
    event('load test of a new service', calendar.free(45 * MINUTE, isOfficeTime), {
      service: 'recommendations',
      perSecond: 50,
      clientCount: 1,
    }),
    event('load test', calendar.free(20 * MINUTE, isOfficeTime), {
      service: 'web',
      route: 'GET /search',
      perSecond: 200,
      clientCount: 1,
    }),
  ];
}

/** Changes that last for the rest of the week. They come after a day, when the old state has been learned. */
function changesIn(calendar: Calendar): WeekEvent[] {
  const lasting = (name: string, effect: Effect, released?: string): WeekEvent => {
    const { from } = calendar.free(20 * MINUTE, (second) => second > DAY && isOfficeTime(second));
    const actions = released === undefined ? [] : rollout(released, `1.${from}`);
    return { ...event(name, { from, until: Infinity }, effect), actions };
  };
  return [
    lasting('apps move to a new route', {
      route: 'GET /v1/folders',
      movedTo: 'GET /v2/folders',
      overSeconds: 6 * HOUR,
    }),
    lasting('a page calls a new route', { route: 'GET /quota', movedTo: 'GET /account/quota' }, 'web'),
    lasting(
      'a route redirects to its successor',
      { route: 'GET /shares/:id', movedTo: 'GET /s/:id', answer: 301 },
      'files',
    ),
    lasting('a route falls out of use', { route: 'GET /feed.xml', times: 0, overSeconds: 12 * HOUR }),
    lasting('a version retires a route', { route: 'GET /tips', times: 0, overSeconds: 30 }, 'files'),
    lasting('a version renames a topic', { route: 'handler of topic orders', sendsTo: 'invoices-v2' }, 'ledger'),
  ];
}

export function ordinaryIn(calendar: Calendar, random: SeededRandom): WeekEvent[] {
  const some = (count: number, name: string, seconds: number, effect: Effect): WeekEvent[] =>
    repeated(count, () => event(name, calendar.free(Math.round(seconds * random.between(0.7, 1.3))), effect));
  const repeat = (route: string, perSecond: number, answer: Answer, clientCount = 1): Effect => ({
    route,
    perSecond,
    answer,
    clientCount,
  });
  return [
    ...changesIn(calendar),
    {
      name: 'laptop in watch mode',
      ...calendar.free(5 * MINUTE, isOfficeTime),
      actions: repeated(5, (at) =>
        visit('catalog', 'laptop', 60 * at, 60 * at + (at === 2 ? 5 : 58), at === 2 ? 'crash' : 'stop'),
      ).flat(),
    },
    ...repeated(25, (at): WeekEvent => {
      const [service = ''] = random.sample(Object.keys(SERVICES), 1);
      const period = calendar.free(MINUTE, isOfficeTime);
      return {
        name: at < 2 ? 'rollout of PID 1' : 'rollout',
        ...period,
        actions: rollout(service, `1.${period.from}`, 0, at < 2),
      };
    }),
    ...some(1, 'optional analytics is down', 30 * MINUTE, { to: ANALYTICS.to, answer: REFUSED }),
    ...some(2, 'database restart', 10, { to: DATABASE.to, answer: REFUSED }).map((one) => ({
      ...one,
      actions: ANNOUNCED,
    })),
    ...some(2, 'big customer searches', 3 * MINUTE, { service: 'search', to: CONTENT.to, share: 0.3, moreMs: 900 }),
    ...some(5, 'scanner', 5 * MINUTE, { service: 'blog', ...repeat(UNROUTED, 30, 'unmatched') }),
    ...some(2, 'guessed passwords', 10 * MINUTE, repeat('POST /login', 15, 401, 50)),
    ...some(3, 'crawler of old links', 15 * MINUTE, repeat('GET /articles/:slug', 10, 404, 50)),
    ...some(3, 'partner beyond its quota', 5 * MINUTE, repeat('GET /prices', 30, 429)),
    ...some(2, 'newsletter', 15 * MINUTE, { service: 'web', times: 4 }),
    ...some(2, 'campaign for one route', 30 * MINUTE, { route: 'GET /events/:id', times: 8 }),
    ...some(1, 'campaign for one file', 45 * MINUTE, { route: 'GET /files/:id', times: 10, overSeconds: 5 * MINUTE }),
    ...some(2, 'sale of few seats', 10 * MINUTE, { route: 'POST /bookings', perSecond: 40, answer: 409 }),
    ...some(1, 'sale of few goods', 10 * MINUTE, { route: 'PUT /cart', perSecond: 25, answer: 409 }),
    ...some(5, 'burst of a build server', 2 * MINUTE, { route: 'POST /files', perSecond: 20, clientCount: 1 }),
    ...some(2, 'scraper guesses ids', 15 * MINUTE, repeat('GET /files/:id', 12, 404)),
    ...some(7, 'one user registers again and again', 30, repeat('POST /users', 0.25, 400)),
    ...some(3, 'one client sends bad dates', 2 * MINUTE, { ...repeat('GET /files/:id', 0.3, 200), met: BAD_DATE }),
    ...some(14, 'old route throws for one client', MINUTE, repeat('GET /v1/profile', 0.5, bug('avatar'))),
    ...some(14, 'one client retries', 20, repeat('POST /checkout', 0.5, bug('postcode'))),
    ...some(14, 'a job succeeds on retry', 10, repeat('handler of queue images', 0.5, bug('width'))),
  ];
}
