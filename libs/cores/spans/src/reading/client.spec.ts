import { ClientSketch } from '@muster/counting';
import { type Attributes, type Draft, Program } from '../../testing/program.js';

const SPANS = 10;
const request = (attributes: Attributes): Draft => ({
  attributes: { 'http.method': 'GET', 'http.route': '/cart', 'http.status_code': 500, ...attributes },
});
const record = (attributes: Attributes): Draft => ({
  kind: 'consumer',
  statusMessage: 'failed',
  attributes: {
    'messaging.system': 'kafka',
    'messaging.operation': 'process',
    'messaging.destination.name': 'paid',
    'network.peer.address': '10.0.0.9',
    ...attributes,
  },
});

function countHurt(draftOf: (at: number) => Draft): [of: string, clients: number][] {
  const { hurt = [] } = new Program().run(...Array.from({ length: SPANS }, (_, at) => draftOf(at))).beat();
  return hurt.map(({ of, sketch }) => [of, ClientSketch.decode(sketch).count]);
}

test.each(['client.address', 'http.client_ip', 'net.sock.peer.addr', 'user.id', 'enduser.id', 'session.id'])(
  '%s tells the clients behind one proxy apart, and a client that retries is one',
  (name) => {
    const from = (at: number): Draft => request({ 'net.peer.ip': '10.0.0.1', [name]: `203.0.113.${at}` });
    expect(countHurt(from)).toEqual([['GET /cart', SPANS]]);
    expect(countHurt(() => from(1))).toEqual([['GET /cart', 1]]);
  },
);

test('the key of a record is its client, and its broker is none', () => {
  expect(countHurt((at) => record({ 'messaging.kafka.message.key': `order-${at}` }))).toEqual([
    ['handler of topic paid', SPANS],
  ]);
  expect(countHurt(() => record({}))).toEqual([]);
});

test('a request that reaches no route has a client too, and one without an address has none', () => {
  expect(countHurt(() => request({ 'http.status_code': 404, 'network.peer.address': '::1' }))).toEqual([['', 1]]);
  expect(countHurt(() => request({ 'client.address': '/run/shop.sock' }))).toEqual([]);
});
