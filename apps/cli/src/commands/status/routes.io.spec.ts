import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';

const visit = new Visit();

const counts = {
  inflight: 2,
  latencyMs: 4.25,
  answered: 17,
  unreachable: 0,
  broken: 0,
  silent: 0,
  errors: 0,
  lastFault: null,
};
const body = {
  routes: [{ prefix: '/shop', service: 'shop', path: '/', methods: ['GET'], allow: 'signed-in', from: 'file' }],
  members: [
    { nodeId: 'shop-1', service: 'shop', tier: 'routable', ...counts },
    {
      nodeId: 'shop-2',
      service: 'shop',
      tier: 'ejected',
      ...counts,
      unreachable: 3,
      lastFault: { text: 'ECONNREFUSED', atUnixMs: Date.now() - 1000 },
    },
  ],
};

test('routes are shown with the members behind them, and what went wrong there', async () => {
  const url = await visit.serve(() => [200, body]);
  const { code, out } = await visit.muster(['routes', '--url', url]);
  expect(code).toBe(EXIT.ok);
  expect(out).toMatch(/^\/shop +shop +\/ +GET +signed-in +file$/m);
  expect(out).toMatch(/^shop-1 +shop +routable +2 +4\.[23] ms +17 +0$/m);
  expect(out).toMatch(/^shop-2 .*ejected .* 3 .* ago: ECONNREFUSED$/m);
  expect(JSON.parse((await visit.muster(['routes', '--json', '--url', url])).out)).toEqual(body);
});

test('a coordinator has none, and is passed over for a gateway', async () => {
  const coordinator = await visit.serve(() => [404, { code: 'NOT_FOUND' }]);
  const gateway = await visit.serve(() => [200, body]);
  expect((await visit.muster(['routes', '--url', coordinator, gateway])).code).toBe(EXIT.ok);
  const { code, err } = await visit.muster(['routes', '--url', coordinator]);
  expect([code, err]).toEqual([EXIT.noCluster, expect.stringContaining('it is not a gateway')]);
});
