/** Tests that the sender and the receiver of a message tell one story, and that no sentence rests on a missing record. */
import type { CallReport, CountedError, Results } from '@muster/contracts';
import { AnsweringWorld, type Rates } from '../testing/answering-world.js';
import { BUG, fails, failures, ORDERS, Shop, TIMEOUT, works } from '../testing/examples/example.js';
import { World } from '../testing/world.js';

const [PATTERN, HANDLER, PEER] = ['msg-dest://abc123', 'handler Rooms.reserve', '10.0.0.7:4200'];
const destination = { name: 'cmd=reserve', isTopic: false };
const MASKED = { class: 'remote', code: '500', error: 'Error: Internal server error' };
const NO_HANDLER = { ...MASKED, error: 'Error: There is no matching message handler defined in the remote service.' };
const readTexts = ({ open }: World): string[] =>
  open.map(({ severity, title, reason, advice }) => `${severity}: ${title}. ${reason} ${advice}`);

describe('a handler refuses with an error that NestJS hides', () => {
  class Hotel extends AnsweringWorld {
    /** Holds the error that each service reports behind its refusals, and how many it refuses in a second. */
    private refusals: Record<string, { of: string; perSecond: number; status: number; error: Partial<CountedError> }> =
      {};

    constructor(private readonly url = PATTERN) {
      super({ front: { 'GET /reserve': { 200: 4 }, [url]: { 200: 4 } }, rooms: { [HANDLER]: { 200: 4 } } });
      this.set('rooms-1', 'HEALTHY', undefined, { tags: { 'rpc-url': `grpc://${PEER}` } });
      this.moreResults = (second, service) => ({
        ...(service === 'rooms' && { subscriptions: 'abc123' }),
        ...(second % 5 === 0 && this.countErrors(second, service)),
      });
    }

    refuse(good: number, refused: number, { name = 'ConflictException', status = 500 } = {}): void {
      const failure = this.url === PATTERN ? MASKED : { ...MASKED, code: 'UNKNOWN' };
      const ofRoute: Rates = { 200: good, [status]: refused, failure: { ...failure, code: '500', via: this.url } };
      this.change('front', { 'GET /reserve': ofRoute, [this.url]: { 200: good, 500: refused, failure } });
      this.change('rooms', { [HANDLER]: { 200: good, 409: refused } });
      const ofCall = {
        source: 'call',
        name: 'Error',
        message: 'Internal server error',
        via: this.url,
        isCallFailure: true,
      };
      this.refusals = {
        rooms: { of: HANDLER, perSecond: refused, status: 409, error: { name, message: 'no room is free' } },
        ...(status < 500 && { front: { of: 'GET /reserve', perSecond: refused, status, error: ofCall } }),
      };
    }

    private countErrors(second: number, service: string): Partial<Results> {
      const refusal = this.refusals[service];
      if (refusal === undefined) return {};
      const refused = { n: 5 * refusal.perSecond, status: refusal.status };
      const errors = [{ source: 'thrown', name: '', n: 0, refused, ...refusal.error }];
      return { errors: { upMs: 1000 * second, spanMs: 5000, counts: [{ of: refusal.of, n: 0, errors }] } };
    }

    /** Returns every text that has been shown in that time. */
    watch(seconds: number): string[] {
      return Array.from({ length: seconds }, () => (this.run(1), readTexts(this))).flat();
    }
  }

  function open(url?: string, learnedSeconds = 120): Hotel {
    const hotel = new Hotel(url);
    hotel.run(learnedSeconds);
    return hotel;
  }

  test.each([PATTERN, `grpc://${PEER}`])(
    'refusals that replace good work on %s page, with the receiver and its error',
    (url) => {
      const hotel = open(url);
      hotel.refuse(1, 3);
      const texts = hotel.watch(60);
      expect(texts.at(-1)).toMatch(/^critical/);
      for (const text of texts) expect(text).toMatch(/^\w+: rooms.*ConflictException: no room is free/);
      expect(texts.join()).not.toMatch(/broker|subscri|status of 200/);
    },
  );

  test.each([0, 1, 2, 3, 4])('the refusals of a crawler that begins %i s into a report page nobody', (offset) => {
    const hotel = open(PATTERN, 120 + offset);
    hotel.refuse(4, 6);
    const texts = hotel.watch(90);
    expect(texts.at(-1)).toMatch(/^warning: rooms: handler Rooms\.reserve refuses messages from front/);
    expect(texts.join()).not.toContain('critical');
  });

  test('without a baseline of the handler, the failures of the sender decide', () => {
    const hotel = open(PATTERN, 1);
    hotel.refuse(0, 4);
    expect(hotel.watch(25).at(-1)).toMatch(/^critical: .*no room is free/);
  });

  test('refusals that reach the sender as they are explain none of its failures', () => {
    const hotel = open();
    hotel.refuse(4, 6, { name: 'RpcException' });
    expect(hotel.watch(40).at(-1)).toMatch(
      /^critical: Messages from front to rooms are failing.*Check the logs of rooms/,
    );
  });

  test('a sender that answers 401 is explained by the error of the handler', () => {
    const hotel = open();
    hotel.refuse(0, 4, { status: 401 });
    const texts = hotel.watch(60);
    expect(texts).not.toEqual([]);
    for (const text of texts) expect(text).toContain('no room is free');
  });
});

describe('messages fail without a failing handler', () => {
  function send(call: CallReport, ofRooms: Partial<Results> | undefined, tags = {}): string[] {
    const world = new World();
    world.add('front', 1);
    world.add('rooms', 1, { tags });
    if (ofRooms) world.report('rooms-1', { results: { count: 1, failed: 0, ...ofRooms } });
    const routes = [{ route: 'GET /a', n: 20, failures: failures({ ...call.failures, via: PATTERN }) }];
    world.report('front-1', { results: { count: 1, failed: 0, calls: [{ ...call, destination }], routes } });
    world.run(30);
    return readTexts(world);
  }

  test('the service at the address is named if it has no handler', () => {
    expect(
      send(fails(PATTERN, NO_HANDLER, { peer: PEER }), { subscriptions: 'zzzzzz' }, { 'rpc-url': `tcp://${PEER}` }),
    ).toEqual([expect.stringMatching(/^critical: rooms has no handler for the pattern cmd=reserve/)]);
  });

  test('behind a broker, only the pattern is named', () => {
    expect(send(fails(PATTERN, NO_HANDLER), { subscriptions: 'zzzzzz' })).toEqual([
      expect.stringMatching(/to the pattern cmd=reserve find no handler\. No member subscribes/),
    ]);
  });

  test.each([
    [PEER, /the network from front to it/, /broker|subscri/],
    [undefined, /its subscription and the broker/, /network/],
  ])('with the peer %s, the advice names only the parts of that path', (peer, named, unnamed) => {
    const [text] = send(fails(PATTERN, TIMEOUT, { peer }), { subscriptions: 'abc123' });
    expect(text).toMatch(named);
    expect(text).not.toMatch(unnamed);
  });

  test.each<[string, Partial<Results> | undefined]>([
    ['has not reported', undefined],
    ['has a full list of subscriptions', { subscriptions: 'zzzzzz'.repeat(250) }],
  ])('a member that %s may subscribe, and is not said to lack the handler', (_, ofRooms) => {
    expect(send(fails(PATTERN, TIMEOUT), ofRooms)).toEqual([
      expect.stringContaining('does not know the subscriptions'),
    ]);
    expect(send(fails(PATTERN, TIMEOUT, { peer: PEER }), ofRooms, { 'rpc-url': `tcp://${PEER}` })).toEqual([
      expect.stringContaining('Messages from front to rooms get no reply'),
    ]);
  });
});

test.each([
  [31, 'Muster saw no error and no failing call'],
  [32, 'Muster cannot see all errors and calls of orders'],
])('a route that fails without an error, on a member that reports %i targets, says: %s', (count, sentence) => {
  const shop = new Shop();
  const calls = Array.from({ length: count }, (_, index) => works(`redis://cache-${index}:6379`));
  shop.failRoute('orders', 'GET /a', { class: 'other', via: '' }, calls);
  shop.run(15);
  expect(readTexts(shop)).toEqual([expect.stringContaining(sentence)]);
});

test('a called service with a silent member is not said to be without failures', () => {
  const shop = new Shop();
  shop.set('orders-2', 'DOWN');
  shop.run(60);
  shop.failCheckout(TIMEOUT);
  shop.run(15);
  expect(readTexts(shop).join()).not.toContain('no such failures');
});

test.each([
  [5000, ['service/stock']],
  [3_600_000, ['service/orders', 'service/stock']],
])('a service without observed work whose own calls have failed for %i ms leads to %j', (streakMs, keys) => {
  const world = new World();
  for (const service of ['web', 'orders', 'stock']) world.add(service, 1, { httpUrl: `http://${service}:80` });
  const failRoute = (failure: object) => [{ route: 'GET /a', n: 20, failures: failures(failure) }];
  const report = (nodeId: string, results: Partial<Results>) =>
    world.report(nodeId, { results: { count: 0, failed: 0, ...results } });
  report('web-1', { calls: [fails(ORDERS)], routes: failRoute({ via: ORDERS }) });
  report('orders-1', { calls: [fails('http://stock:80', { streakMs })] });
  report('stock-1', { routes: failRoute(BUG) });
  world.run(30);
  expect(world.open.map(({ key }) => key).sort()).toEqual(keys);
});
